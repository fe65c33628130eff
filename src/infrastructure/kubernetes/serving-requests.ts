/** Reads and approves kubelets' CertificateSigningRequests for serving certificates. */
import { X509Certificate } from 'node:crypto';
import { checkServerIdentity } from 'node:tls';
import { z } from 'zod';
import type { ServingRequest } from '../../domain/metrics-server/serving-certificates';
import { requestComponent } from '../monitoring/component-request';
import { readServingNames } from '../pki/read-serving-names';
import {
  callKubernetes,
  type KubernetesCall,
  type KubernetesResponse,
  type KubernetesTarget,
} from './kubernetes-call';
import { parseResponse } from './kubernetes-response';
import { listItems } from './list-items';

const COLLECTION = '/apis/certificates.k8s.io/v1/certificatesigningrequests';
const NODE_USER = 'system:node:';
const USAGES = ['digital signature', 'key encipherment', 'server auth'];

const Request = z.object({
  metadata: z.object({
    name: z.string(),
    uid: z.string(),
    resourceVersion: z.string(),
    creationTimestamp: z.string(),
  }),
  spec: z.object({
    request: z.string(),
    username: z.string().default(''),
    usages: z.array(z.string()).default([]),
    extra: z.record(z.string(), z.array(z.string())).default({}),
  }),
  status: z.object({ conditions: z.array(z.unknown()).default([]) }).default({ conditions: [] }),
});
type Request = z.output<typeof Request>;

const Issued = z.object({ status: z.object({ certificate: z.string().optional() }).optional() });
/** From Kubernetes 1.32 on, a request names the client certificate that it was made with. */
const CREDENTIAL_ID = 'authentication.kubernetes.io/credential-id';

const isPending = ({ status }: Request): boolean => status.conditions.length === 0;

/**
 * Lists the newest request of each of these Nodes, if it is pending. A kubelet waits for no older one.
 * @param clientCa if set, only requests that are known to come from a client certificate of this CA count.
 */
export async function listServingRequests(
  target: KubernetesTarget,
  nodes: readonly string[],
  deadline: number,
  clientCa?: string,
): Promise<ServingRequest[]> {
  const get = async (path: string): Promise<string> => {
    const { status, body } = await callKubernetes(target, { method: 'GET', path }, deadline);
    return status === 200 ? body : Promise.reject(new Error(`HTTP ${status}`));
  };
  const users = new Set(nodes.map((node) => NODE_USER + node));
  const trusted = clientCa === undefined ? undefined : await listCredentialIds(get, clientCa);
  const counts = ({ spec }: Request): boolean =>
    users.has(spec.username) && (trusted?.has(spec.extra[CREDENTIAL_ID]?.join() ?? '') ?? true);
  const newest = new Map<string, Request>();
  const selectors = { fieldSelector: 'spec.signerName=kubernetes.io/kubelet-serving' };
  for await (const request of listItems(get, COLLECTION, Request, selectors)) {
    const known = newest.get(request.spec.username);
    if (counts(request) && (known === undefined || rank(known) < rank(request))) {
      newest.set(request.spec.username, request);
    }
  }
  const pending = [...newest.values()].filter(isPending);
  if (pending.length === 0) {
    return [];
  }
  const isOfApiServer = await readApiServerNames(target, deadline);
  return pending.map((request) => describe(request, isOfApiServer));
}

/** Identifies the client certificates that kubelets got from this CA within the last hour, as Kubernetes does. */
async function listCredentialIds(get: (path: string) => Promise<string>, ca: string): Promise<Set<string>> {
  const { publicKey } = new X509Certificate(ca);
  const selectors = { fieldSelector: 'spec.signerName=kubernetes.io/kube-apiserver-client-kubelet' };
  const ids = new Set<string>();
  for await (const { status } of listItems(get, COLLECTION, Issued, selectors)) {
    const issued = status?.certificate && new X509Certificate(Buffer.from(status.certificate, 'base64'));
    if (issued && issued.verify(publicKey)) {
      ids.add(`X509SHA256=${issued.fingerprint256.replaceAll(':', '').toLowerCase()}`);
    }
  }
  return ids;
}

/** Timestamps have whole seconds, so of two requests in one second the pending one counts as newer. */
const rank = (request: Request): string =>
  `${request.metadata.creationTimestamp} ${Number(isPending(request))}`;

async function readApiServerNames(
  target: KubernetesTarget,
  deadline: number,
): Promise<(name: string) => boolean> {
  const signal = AbortSignal.timeout(Math.max(1, deadline - Date.now()));
  const { body, certificate } = await requestComponent(
    { ...target, servername: 'kubernetes' },
    { path: '/version', signal },
  );
  body.destroy();
  if (certificate === undefined) {
    throw new Error('the API server showed no certificate');
  }
  return (name) => checkServerIdentity(name, certificate) === undefined;
}

function describe(
  { metadata: { name, uid }, spec }: Request,
  isOfApiServer: (name: string) => boolean,
): ServingRequest {
  const names = spec.usages.every((usage) => USAGES.includes(usage))
    ? readServingNames(Buffer.from(spec.request, 'base64').toString(), spec.username)
    : undefined;
  const asks = names && {
    ...names,
    ofApiServer: [...names.hostnames, ...names.addresses].filter(isOfApiServer),
  };
  return { name, uid, node: spec.username.slice(NODE_USER.length), ...(asks && { asks }) };
}

/** `call` must resolve for HTTP 404. The resource version ties the approval to the object whose UID was compared. */
export async function approveServingRequest(
  call: (call: KubernetesCall) => Promise<KubernetesResponse>,
  { name, uid }: Pick<ServingRequest, 'name' | 'uid'>,
): Promise<void> {
  const path = `${COLLECTION}/${encodeURIComponent(name)}`;
  const { status, body } = await call({ method: 'GET', path });
  const request = status === 404 ? undefined : parseResponse(Request, body);
  if (request?.metadata.uid !== uid || !isPending(request)) {
    return;
  }
  const approved = {
    type: 'Approved',
    status: 'True',
    reason: 'QuorateApproved',
    message: "The names match Quorate's record of this worker.",
  };
  await call({
    method: 'PATCH',
    path: `${path}/approval`,
    type: 'application/merge-patch+json',
    body: {
      metadata: { resourceVersion: request.metadata.resourceVersion },
      status: { conditions: [approved] },
    },
  });
}
