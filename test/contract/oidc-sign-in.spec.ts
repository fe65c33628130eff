/** A KubeAuthenticationConfig gives the same users as its translation to flags. Real API servers judge both. */
import { generateKeyPairSync, sign } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import path from 'node:path';
import type { SecretsBundle } from '../../src/domain/machine-config/secrets/secrets-bundle';
import { parseTemplate } from '../../src/domain/templates/parse-template';
import { checkConfig } from '../../src/simulator/config/validate-config';
import { keyPairOf } from '../../src/simulator/control-plane/render-component';
import { issueServingCertificate } from '../../src/simulator/pki/kubernetes-certificates';
import { freePort } from '../support/free-port';
import { startRealApiServer, type RealApiServer } from '../support/real-kubernetes';
import { newSecrets, renderConfig, temporaryDirectory, until } from '../support/simulated-cloud';
import { START_TIMEOUT_MS } from './kubernetes/test-cluster';

/** ES256 is not among the algorithms that the flags accept by default. */
const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const { dir, remove } = temporaryDirectory();
const CA_FILE = path.join(dir, 'issuer-ca.crt');
let secrets: SecretsBundle;
let issuer: Server;
let url: string;

beforeAll(async () => {
  secrets = await newSecrets();
  const ca = keyPairOf(checkConfig(renderConfig(secrets, 'a'), 13).config.cluster.ca);
  writeFileSync(CA_FILE, ca.certPem);
  const { certPem: cert, keyPem: key } = await issueServingCertificate(ca, []);
  const port = await freePort();
  url = `https://127.0.0.1:${port}`;
  issuer = createServer({ cert, key }, (request, response) => {
    const keys = [{ ...publicKey.export({ format: 'jwk' }), alg: 'ES256', use: 'sig' }];
    response.setHeader('content-type', 'application/json');
    response.end(
      JSON.stringify(request.url === '/keys' ? { keys } : { issuer: url, jwks_uri: `${url}/keys` }),
    );
  }).listen(port, '127.0.0.1');
});
afterAll(() => {
  issuer.close();
  remove();
});

function tokenWith(claims: object): string {
  const usual = { iss: url, aud: 'kubectl', sub: 'u17', teams: ['ops'], org: 'shop', exp: 4e9 };
  const text = [{ alg: 'ES256' }, { ...usual, ...claims }]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  const signature = sign('sha256', Buffer.from(text), { key: privateKey, dsaEncoding: 'ieee-p1363' });
  return `${text}.${signature.toString('base64url')}`;
}

interface User {
  readonly username?: string;
  readonly groups?: string[];
}

/** The users of a good token, and of those with another audience, issuer or organization. */
async function usersAt(starting: Promise<RealApiServer>): Promise<User[]> {
  const server = await starting;
  const userOf = async (claims: object): Promise<User> => {
    const review = await server.admin.call<{ status: { user?: User } }>(
      'POST',
      '/apis/authentication.k8s.io/v1/tokenreviews',
      { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenReview', spec: { token: tokenWith(claims) } },
    );
    return review?.status.user ?? {};
  };
  try {
    await until('the issuer is discovered', async () => (await userOf({})).username, START_TIMEOUT_MS);
    return await Promise.all([{}, { aud: 'other' }, { iss: `${url}/b` }, { org: 'other' }].map(userOf));
  } finally {
    await server.stop();
  }
}

/** The config of a managed control plane whose template has this document. */
function configWith(configuration: object): string {
  const inline = { apiVersion: 'v1alpha1', kind: 'KubeAuthenticationConfig', configuration };
  const text = `kind: Cluster\nname: a\ntalos: {version: v1.14.2}\nkubernetes: {version: v1.34.3}\n---
kind: ControlPlane\nmanaged: {enabled: true}\npatches: ${JSON.stringify([{ name: 'sign-in', inline }])}`;
  const patches = parseTemplate({ text }).spec?.controlPlane.patches ?? [];
  return renderConfig(secrets, 'cp-1', {
    talosVersion: '1.14.2',
    kubernetesVersion: '1.34.3',
    patches: patches.map(({ name, content }) => ({ name, content, weight: 1, origin: 'tenant' })),
  });
}

const PREFIXES = process.env['QUORATE_SOAK'] === '1' ? ['', 'staff:'] : [''];

test.each(PREFIXES)(
  'with the user name prefix %j, the flags and the document accept the same token as the same user',
  async (prefix) => {
    const jwt = {
      issuer: { url, audiences: ['kubectl'] },
      claimMappings: { username: { claim: 'sub', prefix }, groups: { claim: 'teams', prefix: 'sso:' } },
      claimValidationRules: [{ claim: 'org', requiredValue: 'shop' }],
    };
    // A managed control plane trusts public CAs only, so the test adds that of its issuer to both servers.
    const ours = await usersAt(
      startRealApiServer({
        secrets,
        talosMinor: 14,
        machineConfig: configWith({ jwt: [jwt] }),
        flags: [`--oidc-ca-file=${CA_FILE}`],
      }),
    );
    const file = path.join(dir, 'authentication.json');
    const trusting = { ...jwt, issuer: { ...jwt.issuer, certificateAuthority: secrets.certs.k8s.crt } };
    const kind = { apiVersion: 'apiserver.config.k8s.io/v1beta1', kind: 'AuthenticationConfiguration' };
    writeFileSync(file, JSON.stringify({ ...kind, jwt: [trusting] }));
    const talos = await usersAt(
      startRealApiServer({ secrets, talosMinor: 14, flags: [`--authentication-config=${file}`] }),
    );
    expect(ours).toEqual([
      { username: `${prefix}u17`, groups: ['sso:ops', 'system:authenticated'] },
      {},
      {},
      {},
    ]);
    expect(ours).toEqual(talos);
  },
  3 * START_TIMEOUT_MS,
);
