/** Ends old bootstrap tokens, and keeps old kubelet certificates from renewing themselves. */
import { z } from 'zod';
import type { ObjectRef } from '../../domain/manifest/read-manifest';
import type { Renewals } from '../../domain/rotation/credential-record';
import {
  BOOTSTRAP_TOKEN_TYPE,
  bootstrapTokenSecret,
  renewalBinding,
} from '../../domain/rotation/node-credentials';
import { applyObjects } from './apply-objects';
import { listItems } from './list-items';
import { listMetadata } from './list-metadata';
import type { ObjectApi } from './object-api';

const REQUESTS = { apiVersion: 'certificates.k8s.io/v1', kind: 'CertificateSigningRequest', name: '*' };
const KUBELET_SIGNERS = ['kubernetes.io/kube-apiserver-client-kubelet', 'kubernetes.io/kubelet-serving'];

const Request = z.object({
  metadata: z.object({ name: z.string() }),
  spec: z.object({ signerName: z.string() }),
  status: z.object({ certificate: z.string().optional() }).optional(),
});

/**
 * Kubernetes keeps trying a request that it could not approve, and signs it with the CA of that later time. So open
 * requests go after a block, and before its end. A kubelet whose request is deleted makes another.
 */
export async function syncNodeCredentials(api: ObjectApi, token: string, renewals: Renewals): Promise<void> {
  const secret = bootstrapTokenSecret(token);
  const setRenewals = (): Promise<void> => applyObjects(api, [renewalBinding(renewals)], 'full');
  // Talos creates the Secret too, but newer versions never do so twice.
  await applyObjects(api, [secret], 'one-time');
  await deleteOtherTokens(api, secret);
  if (renewals === 'blocked') {
    await setRenewals();
  }
  await deleteOpenRequests(api);
  if (renewals === 'allowed') {
    await setRenewals();
  }
}

async function deleteOtherTokens(api: ObjectApi, kept: ObjectRef): Promise<void> {
  const { collection } = await api.requirePaths(kept);
  const others = await listMetadata((call) => api.call(kept, call), collection, {
    fieldSelector: `type=${BOOTSTRAP_TOKEN_TYPE}`,
    where: ({ name }) => name !== kept.name,
  });
  for (const { name } of others) {
    await remove(api, { ...kept, name }, collection);
  }
}

async function deleteOpenRequests(api: ObjectApi): Promise<void> {
  const { collection } = (await api.findPaths(REQUESTS)) ?? {};
  if (collection === undefined) {
    return;
  }
  const get = async (path: string): Promise<string> =>
    (await api.call(REQUESTS, { method: 'GET', path })).body;
  for await (const { metadata, spec, status } of listItems(get, collection, Request)) {
    if (KUBELET_SIGNERS.includes(spec.signerName) && status?.certificate === undefined) {
      await remove(api, { ...REQUESTS, name: metadata.name }, collection);
    }
  }
}

/** A finalizer would keep a deleted request in the API, where it could still be approved and signed. */
async function remove(api: ObjectApi, ref: ObjectRef, collection: string): Promise<void> {
  const path = `${collection}/${encodeURIComponent(ref.name)}`;
  const { body } = await api.call(ref, { method: 'DELETE', path }, [404]);
  if (body.includes('"finalizers"')) {
    const patch = { type: 'application/merge-patch+json', body: { metadata: { finalizers: null } } };
    await api.call(ref, { method: 'PATCH', path, ...patch }, [404]);
  }
}
