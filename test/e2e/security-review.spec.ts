/** The audit log and workload identity, turned on for a running cluster with a real API server. */
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { promisify } from 'node:util';
import { gunzipSync } from 'node:zlib';
import S3rver from 's3rver';
import { KubeconfigClient } from '../support/kubeconfig-client';
import { temporaryDirectory } from '../support/simulated-cloud';
import { READY_MS, until, type Installation } from './support/installation';
import { shell, startRealInstallation, STEP_MS } from './support/real-installation';

jest.setTimeout(STEP_MS);

/** Finds the keys by discovery. Both libraries are ES modules, so they run in a process of their own. */
const VERIFY = `import { allowInsecureRequests, discovery } from 'openid-client';
import { createRemoteJWKSet, jwtVerify } from 'jose';
const [issuer, token] = process.argv.slice(1);
const found = await discovery(new URL(issuer), 'client', undefined, undefined, { execute: [allowInsecureRequests] });
const keys = createRemoteJWKSet(new URL(found.serverMetadata().jwks_uri));
console.log((await jwtVerify(token, keys, { issuer, audience: 'vault' })).payload.sub);`;

const bucket = temporaryDirectory();
const s3 = new S3rver({
  port: 0,
  address: '127.0.0.1',
  silent: true,
  directory: bucket.dir,
  configureBuckets: [{ name: 'audit', configs: [] }],
});
let installation: Installation;
let earlierToken: string;

const sh = (script: string): Promise<string> => shell(installation, script);
const retried = (script: string): Promise<string> => until(script, READY_MS, () => sh(script));

function sync(features: string): Promise<string> {
  const template = `kind: Cluster
name: shop
kubernetes: { version: v1.34.3 }
talos: { version: v1.13.9 }
features: { ${features} }
---
kind: ControlPlane
managed: { enabled: true, size: xs }`;
  return shell(installation, 'quorate template sync -f template --yes --wait --timeout 12m', { template });
}

const delivered = (): string =>
  readdirSync(bucket.dir, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.jsonl.gz._S3rver_object'))
    .map((file) => gunzipSync(readFileSync(`${bucket.dir}/${file}`)).toString())
    .join('');

beforeAll(async () => {
  const endpoint = `http://127.0.0.1:${(await s3.run()).port}`;
  installation = await startRealInstallation({ TENANT_BUCKET_NETWORKS: '127.0.0.0/8' });
  const { url, tenant, token } = installation.quickstart;
  const response = await fetch(`${url}/api/v1/tenants/${tenant}/backup-bucket`, {
    method: 'PUT',
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    body: JSON.stringify({
      endpoint,
      region: 'us-east-1',
      bucket: 'audit',
      accessKeyId: 'S3RVER',
      secretAccessKey: 'S3RVER',
    }),
  });
  expect(response.status).toBe(200);
  await sync('');
  await sh('quorate cluster kubeconfig shop --merge');
  earlierToken = await retried('kubectl create token default');
  await sync('auditLog: bodies, workloadIdentity: true');
});
afterAll(async () => {
  await installation.remove();
  await s3.close();
  bucket.remove();
});

test("the merged context has the admin's own identity", async () => {
  expect(await retried('kubectl auth whoami')).toMatch(
    /token:admin[^]*\[quorate:admins system:authenticated\]/,
  );
});

test('a new token is verified through discovery, and the API server accepts both it and an earlier one', async () => {
  const { id } = JSON.parse(await sh('quorate cluster get shop -o json')) as { id: string };
  const issuer = `${installation.quickstart.url}/api/v1/issuers/${id}`;
  const token = await retried('kubectl create token default --audience vault');
  const { stdout } = await promisify(execFile)(process.execPath, [
    '--input-type=module',
    '--eval',
    VERIFY,
    issuer,
    token,
  ]);
  expect(stdout.trim()).toBe('system:serviceaccount:default:default');
  for (const one of [earlierToken, await sh('kubectl create token default')]) {
    await sh(`kubectl config set-credentials pod --token ${one}`);
    expect(await sh('kubectl --user pod auth whoami')).toContain('system:serviceaccount:default:default');
  }
});

test('each of 1,000 requests reaches the bucket across a restart of Quorate, and no Secret does', async () => {
  const { agent } = new KubeconfigClient(await sh('quorate cluster kubeconfig shop --break-glass'));
  // Past the gateway, which restarts too.
  const [machine] = await installation.cloudMachines('platform');
  const request = (): Promise<IncomingMessage> =>
    new Promise((resolve, reject) =>
      get(`https://${machine?.kubernetesEndpoint}/api/v1/namespaces/default`, { agent }, resolve).on(
        'error',
        reject,
      ),
    );
  await sh(
    'kubectl create secret generic db --from-literal=password=hunter2hunter2; kubectl create quota seen',
  );
  const ids: string[] = [];
  for (let count = 0; count < 1_000; count += 1) {
    ids.push(String((await request()).resume().headers['audit-id']));
    if (count === 500) {
      installation.kill('server');
    }
  }
  agent.destroy();
  await until('every request is in the bucket', READY_MS, () => {
    const events = delivered();
    expect(ids.filter((id) => !events.includes(id))).toEqual([]);
    return true;
  });
  const events = delivered();
  expect(new Set(ids).size).toBe(1_000);
  expect(events).toMatch(/"requestObject":\{"kind":"ResourceQuota"/);
  expect(events).toMatch(/"resource":"secrets","namespace":"default","name":"db"/);
  expect([events.includes('hunter2'), events.includes(btoa('hunter2hunter2'))]).toEqual([false, false]);
  expect(await retried('quorate cluster logs shop --component audit --tail 1000')).toContain('token:admin');
});

test('after 150 creations of 60 KB each, the CLI prints all of them and an earlier read of a Secret', async () => {
  const annotations = { filler: 'x'.repeat(60_000) };
  const names = Array.from({ length: 150 }, (_, index) => `burst-${index}`);
  const items = names.map((name) => ({
    apiVersion: 'v1',
    kind: 'ServiceAccount',
    metadata: { name, annotations },
  }));
  await shell(
    installation,
    'kubectl create secret generic earlier; kubectl get secret earlier; kubectl create -f burst',
    {
      burst: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
    },
  );
  await until('every event is printed', READY_MS, async () => {
    const seen = await sh(`quorate cluster logs shop --component audit --tail 1000 > events
      grep -c '"verb":"get".*"resource":"secrets","namespace":"default","name":"earlier"' events
      grep -o '"objectRef":{[^}]*"name":"burst-[0-9]*"' events | sort -u | wc -l`);
    expect(seen.trim().split(/\s+/)).toEqual(['1', '150']);
    return true;
  });
});
