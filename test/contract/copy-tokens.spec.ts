/** The service-account tokens in a snapshot of a real etcd, and in a copy that real Kubernetes servers run. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { decodeMeta } from '../../src/reconcile/backup/bbolt-format';
import { bumpRevision } from '../../src/reconcile/backup/bump-revision';
import { checkSnapshot } from '../../src/reconcile/backup/check-snapshot';
import { hideTokens } from '../../src/reconcile/backup/hide-tokens';
import { listAccountTokens } from '../../src/reconcile/backup/list-account-tokens';
import { streamOf } from '../support/fuzz';
import { newSecrets, temporaryDirectory } from '../support/simulated-cloud';
import { doc, START_TIMEOUT_MS, TestCluster } from './kubernetes/test-cluster';

const SECRETS = '/api/v1/namespaces/default/secrets';
const { dir, remove } = temporaryDirectory();
const cluster = new TestCluster();
let snapshot: Buffer;
let secretsKey: string;
let firstVersion: string;

const token = (name: string, value: string): string =>
  doc(
    `v1 Secret ${name}`,
    `type: kubernetes.io/service-account-token\nstringData: {token: ${value}}`,
    'annotations: {kubernetes.io/service-account.name: gitops}',
  );
const opaque = (name: string, value = 'b'): string => doc(`v1 Secret ${name}`, `stringData: {a: ${value}}`);

beforeAll(async () => {
  await cluster.start();
  secretsKey = cluster.server.secrets.secretboxEncryptionSecret;
  firstVersion = String(await cluster.get(SECRETS, 'metadata.resourceVersion'));
  await cluster.apply(token('gitops', 'first') + token('deleted', 'a') + token('reused', 'a'));
  await cluster.apply(token('gitops', 'second') + token('large', 'a'.repeat(900_000)));
  for (const name of ['deleted', 'reused']) {
    await cluster.server.admin.call('DELETE', `${SECRETS}/${name}`);
  }
  await cluster.apply(Array.from({ length: 6 }, (_, n) => opaque(`bulk-${n}`, 'b'.repeat(900_000))).join(''));
  await cluster.apply(opaque('reused') + token('late', 'a'));
  snapshot = await buffer(cluster.server.etcd.snapshot());
}, START_TIMEOUT_MS);
afterAll(async () => {
  await cluster.stop();
  remove();
});

test('a snapshot lists the token Secrets that existed when it was taken', async () => {
  expect(await listAccountTokens(streamOf(snapshot, [65_536]), secretsKey)).toEqual([
    'default/gitops',
    'default/large',
    'default/late',
  ]);
});

test(
  'a copy has no revision of a token Secret, keeps the other Secrets, and can create a token again',
  async () => {
    const secrets = { ...(await newSecrets()), secretboxEncryptionSecret: secretsKey };
    const rewrite = hideTokens(secrets, { isCopy: true });
    const prepared = await bumpRevision(() => streamOf(snapshot, [65_536]), new Date(), rewrite);
    const snapshotFile = path.join(dir, 'snapshot.db');
    writeFileSync(snapshotFile, await buffer(prepared.snapshot));
    await cluster.stop();
    await cluster.start({ secrets, snapshotFile });

    const items = (await cluster.get(SECRETS, 'items')) as { type: string }[];
    expect(items.map(({ type }) => type)).toEqual(Array(7).fill('Opaque'));
    expect(await cluster.get(`${SECRETS}/reused`, 'data')).toEqual({ a: 'Yg==' });
    const watched = await cluster.text(`${SECRETS}?watch=1&timeoutSeconds=2&resourceVersion=${firstVersion}`);
    expect(watched).toContain('"code":410');
    expect(watched).not.toContain('gitops');
    await cluster.apply(token('gitops', 'own'));
    expect(await cluster.get(`${SECRETS}/gitops`, 'data')).toEqual({ token: btoa('own') });
  },
  START_TIMEOUT_MS,
);

test('the tokens are hidden also if the revision cannot be raised', async () => {
  const { pageSize } = decodeMeta(snapshot);
  const unknown = Buffer.from(snapshot).fill(0xff, pageSize + 20, pageSize + 22);
  const rewrite = hideTokens(
    { bootstrapToken: 'a.b', secretboxEncryptionSecret: secretsKey },
    { isCopy: true },
  );
  const prepared = await bumpRevision(() => streamOf(unknown, [65_536]), new Date(), rewrite);
  const hidden = await buffer(checkSnapshot(prepared.snapshot, { bytes: 0, sha256: '' }));
  expect([prepared.skipped, hidden.length]).toEqual([expect.any(String), snapshot.length]);
  expect(await listAccountTokens(streamOf(hidden), secretsKey)).toEqual([]);
});
