/** A cluster and its copy on real Kubernetes servers, with the token of the GitOps guide. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellBlocks } from '../support/shell-blocks';
import { READY_MS, until, type Installation } from './support/installation';
import { shell, startRealInstallation, STEP_MS } from './support/real-installation';
import { call } from './support/saved-credentials';

const cluster = (name: string, source = ''): string => `kind: Cluster
name: ${name}
kubernetes: { version: v1.34.3 }
talos: { version: v1.14.7 }
---
kind: ControlPlane
managed: { enabled: true, size: xs }
${source}`;

/** Its Service has no pods, so it refuses every change of a Secret. */
const WEBHOOK = `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: { name: guard }
webhooks:
  - name: guard.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Fail
    clientConfig: { service: { namespace: default, name: guard } }
    rules: [{ apiGroups: [''], apiVersions: [v1], operations: ['*'], resources: [secrets] }]`;

const GUIDE = shellBlocks(readFileSync(join(__dirname, '../../docs/how-to/gitops.md'), 'utf8'));
const [CREATE_TOKEN = ''] = GUIDE;
const REVOKE_TOKEN = GUIDE.at(-1) ?? '';

jest.setTimeout(STEP_MS);

let installation: Installation;
let ofSource: string;
let preview: string;

const sh = (script: string, files?: Record<string, string>): Promise<string> =>
  shell(installation, script, files);

const kubectl = (name: string): string => `kubectl --kubeconfig ${name}.kubeconfig`;

/** Runs a script that ends as the guide's first does. */
async function tokenOf(script: string): Promise<string> {
  return (await sh(`${script}\necho "token=$TOKEN"`)).match(/token=(\S+)/)?.[1] ?? '';
}

async function statusOf(token: string, name: string): Promise<number> {
  const machines = await installation.cloudMachines('platform');
  const endpoint = machines.find(({ hostname }) => hostname.startsWith(name))?.kubernetesEndpoint ?? '';
  return (await call(endpoint, { path: '/api/v1/secrets' }, { token })).status;
}

beforeAll(async () => {
  installation = await startRealInstallation();
  await sh('quorate template sync -f template --wait --timeout 12m', { template: cluster('shop') });
  ofSource = await tokenOf(CREATE_TOKEN);
  await sh(
    `${kubectl('shop')} create secret generic database --from-literal password=copied
    ${kubectl('shop')} apply -f webhook
    quorate backup create shop --wait`,
    { webhook: WEBHOOK },
  );
  const [backup] = await installation.sql<{ id: string; clusterId: string }>(
    'SELECT id, cluster_id AS "clusterId" FROM etcd_backups ORDER BY taken_at DESC',
  );
  const template = cluster(
    'copy',
    `bootstrapSpec: { clusterUUID: ${backup?.clusterId}, snapshot: ${backup?.id} }`,
  );
  preview = await sh('quorate template diff -f template 2>&1', { template });
  await sh(`quorate template sync -f template --wait --timeout 6m
    quorate cluster kubeconfig copy > copy.kubeconfig`);
});
afterAll(() => installation.remove());

test('the preview names the token to create again, and the event reports no lost writes', async () => {
  expect(preview.replace(/\s+/g, ' ')).toMatch(
    /Restores backup \S+ of shop.*create again: kube-system\/gitops/,
  );
  expect(await installation.sql(`SELECT type, message FROM events WHERE reason = 'Restored'`)).toEqual([
    { type: 'Normal', message: expect.stringMatching(/^the cluster was created from the backup/) },
  ]);
});

test("a copy has its source's Secrets but no revision of its token, and refuses that", async () => {
  const secrets = await sh(`${kubectl('copy')} get secrets -A -o name`);
  expect(secrets).toContain('secret/database');
  expect(secrets).not.toContain('gitops');
  const watch = '/api/v1/secrets?watch=1&timeoutSeconds=2&resourceVersion=1';
  const watched = await sh(`${kubectl('copy')} get --raw '${watch}'`);
  expect(watched).toContain('"code":410');
  expect(watched).not.toContain('gitops');
  expect([await statusOf(ofSource, 'shop'), await statusOf(ofSource, 'copy')]).toEqual([200, 401]);
});

test('a token that is created again in the copy opens only the copy', async () => {
  await sh(`${kubectl('copy')} delete -f webhook; ${kubectl('shop')} delete -f webhook`);
  // The service account and its binding were copied.
  const again = CREATE_TOKEN.replaceAll('shop', 'copy').replace(/^copy create .*$/gm, '');
  const ofCopy = await until('the webhook is gone', READY_MS, () => tokenOf(again).catch(() => undefined));
  expect([await statusOf(ofCopy, 'shop'), await statusOf(ofCopy, 'copy')]).toEqual([401, 200]);
  expect(await statusOf(ofSource, 'copy')).toBe(401);
});

test("the guide's replacement of a token ends the old one", async () => {
  const [define = ''] = /^shop\(\).*$/m.exec(CREATE_TOKEN) ?? [];
  const replaced = await tokenOf(`${define}\n${REVOKE_TOKEN}\n${CREATE_TOKEN}`);
  expect(await statusOf(replaced, 'shop')).toBe(200);
  // An API server remembers an accepted token for ten seconds.
  await until('the old token is refused', READY_MS, async () =>
    (await statusOf(ofSource, 'shop')) === 401 ? true : undefined,
  );
});
