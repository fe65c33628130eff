/** A removed machine's credentials, and what their holder can do with them at one API server. */
import { createPrivateKey, randomUUID, sign, X509Certificate } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { request, type RequestOptions } from 'node:https';
import { text } from 'node:stream/consumers';
import type { SecretsBundle } from '../../../src/domain/machine-config/secrets/secrets-bundle';
import { CertificateAuthority } from '../../../src/infrastructure/pki/certificate-authority';
import { generateKeyPair, exportKeyPem, signingAlgorithm } from '../../../src/infrastructure/pki/key-pairs';
import { x509 } from '../../../src/infrastructure/pki/webcrypto';
import { splitEndpoint } from '../../../src/platform/network/machine-dialer';

export type Credential =
  | { readonly token: string }
  | { readonly cert: string; readonly key: string; readonly headers?: Readonly<Record<string, string>> };

const REQUESTS = '/apis/certificates.k8s.io/v1/certificatesigningrequests';

/** Opens a new connection. Without `ca`, it does not check the server. Like a pod, it sends no server name. */
export async function call(
  endpoint: string,
  { path, body, ca }: { path: string; body?: object; ca?: string },
  credential?: Credential,
): Promise<{ status: number; body: string }> {
  const options: RequestOptions = {
    ...splitEndpoint(endpoint),
    path,
    method: body === undefined ? 'GET' : 'POST',
    agent: false,
    signal: AbortSignal.timeout(10_000),
    ...(ca === undefined ? { rejectUnauthorized: false } : { ca }),
    ...(credential &&
      ('token' in credential ? { headers: { authorization: `Bearer ${credential.token}` } } : credential)),
  };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(options, resolve)
      .on('error', reject)
      .end(body && JSON.stringify(body));
  });
  return { status: response.statusCode ?? 0, body: await text(response) };
}

export interface NodeRequest {
  readonly name: string;
  readonly key: string;
}

/** Asks for a Node's client or serving certificate, as a kubelet does. Undefined if the API server refuses the request. */
export async function requestCertificate(
  endpoint: string,
  credential: Credential,
  node: string,
  use: 'client' | 'server' = 'client',
): Promise<NodeRequest | undefined> {
  const keys = await generateKeyPair('p256');
  const csr = await x509.Pkcs10CertificateRequestGenerator.create({
    name: [{ O: ['system:nodes'] }, { CN: [`system:node:${node}`] }],
    keys,
    signingAlgorithm: signingAlgorithm('p256'),
    extensions:
      use === 'client' ? [] : [new x509.SubjectAlternativeNameExtension([{ type: 'dns', value: node }])],
  });
  const name = randomUUID();
  const spec = {
    request: btoa(`${csr.toString('pem')}\n`),
    signerName: `kubernetes.io/${use === 'client' ? 'kube-apiserver-client-kubelet' : 'kubelet-serving'}`,
    usages: ['digital signature', `${use} auth`],
  };
  const { status } = await call(endpoint, { path: REQUESTS, body: { metadata: { name }, spec } }, credential);
  const key = createPrivateKey(exportKeyPem(keys)).export({ type: 'pkcs8', format: 'pem' });
  return status === 201 ? { name, key: key.toString() } : undefined;
}

/** Returns the certificate of a request, once it is issued and the credential may read it. */
export async function fetchCertificate(
  endpoint: string,
  credential: Credential,
  { name, key }: NodeRequest,
): Promise<{ cert: string; key: string } | undefined> {
  const { status, body } = await call(endpoint, { path: `${REQUESTS}/${name}` }, credential);
  const issued =
    status === 200 && (JSON.parse(body) as { status: { certificate?: string } }).status.certificate;
  return issued ? { cert: atob(issued), key } : undefined;
}

/** A new certificate of the aggregator CA, with the headers in which a front proxy names its user. */
export async function asFrontProxy({ certs }: SecretsBundle): Promise<Credential> {
  const ca = await CertificateAuthority.load(certs.k8sAggregator);
  const { crt, key } = await ca.issue({
    commonName: 'front-proxy-client',
    usage: 'client',
    now: new Date(),
    ttlMs: 3_600_000,
  });
  return { cert: crt, key, headers: { 'x-remote-user': 'anybody', 'x-remote-group': 'system:masters' } };
}

/** A token like this one, which no API server has seen, signed with the bundle's signing key. */
export function signedAgain(token: string, { certs }: SecretsBundle): Credential {
  const [header = '', payload = ''] = token.split('.');
  const claims = {
    ...(JSON.parse(Buffer.from(payload, 'base64url').toString()) as object),
    jti: randomUUID(),
  };
  const signed = `${header}.${Buffer.from(JSON.stringify(claims)).toString('base64url')}`;
  return {
    token: `${signed}.${sign('sha256', Buffer.from(signed), certs.k8sServiceAccountKey).toString('base64url')}`,
  };
}

export const isSignedBy = (cert: string, ca: string): boolean =>
  new X509Certificate(cert).verify(new X509Certificate(ca).publicKey);
