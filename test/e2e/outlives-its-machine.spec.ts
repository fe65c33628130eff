/**
 * Destroys all machines of control planes that hold ten thousand keys. A one-machine control plane is rebuilt
 * automatically; a three-machine one is restored into a new cluster. Every key must survive. Uses real etcd if
 * installed.
 */
import { BinaryWriter } from '@bufbuild/protobuf/wire';
import { Client, credentials } from '@grpc/grpc-js';
import { createHash } from 'node:crypto';
import { callEtcd, etcdProcesses, type EtcdProcess } from './support/etcd-processes';
import { Installation, READY_MS, until } from './support/installation';
import { statusOfBackup } from './support/read-backup';

const KEYS = 10_000;
/** Stays within etcd's limit on operations per transaction. */
const BATCH = 100;
const LIMIT_MS = 10 * 60_000;

let installation: Installation;
beforeAll(async () => {
  installation = await Installation.start({ SIMULATOR_ETCD: 'real' });
}, 3 * READY_MS);
afterAll(() => installation.remove(), READY_MS);

const refs = async (cluster: string): Promise<string[]> => {
  const rows = await installation.sql<{ ref: string }>(
    `SELECT m.provider_machine_ref AS ref FROM machines m JOIN clusters c ON c.id = m.cluster_id
     WHERE c.name = $1 AND m.gone_at IS NULL`,
    [cluster],
  );
  return rows.map(({ ref }) => ref);
};
const isReady = async (cluster: string): Promise<true | undefined> => {
  const { body } = await installation.api(`/tenants/demo/clusters/${cluster}`);
  return (body as { state: string }).state === 'Ready' ? true : undefined;
};
async function create(cluster: string, size: string, more = ''): Promise<void> {
  const template = `kind: Cluster
name: ${cluster}
kubernetes: { version: v1.35.2 }
talos: { version: v1.13.9 }
---
kind: ControlPlane
managed: { enabled: true, size: ${size} }
${more}`;
  const body = JSON.stringify({ template });
  expect(await installation.api('/tenants/demo/templates:sync', { method: 'POST', body })).toMatchObject({
    status: 202,
  });
  await until(`${cluster} is ready`, 5 * READY_MS, () => isReady(cluster));
}
const destroy = (machine: string): Promise<unknown> =>
  installation.simulator('DELETE', `/machines/${encodeURIComponent(machine)}`);

/** One of the cluster's etcd processes. */
const etcdOf = async (cluster: string): Promise<EtcdProcess> =>
  (await etcdProcesses(installation.dir)).find(({ name }) => name.startsWith(`${cluster}-`))!;

const ask = async (cluster: string, path: string, body: Record<string, unknown>): Promise<unknown> =>
  callEtcd(await etcdOf(cluster), path, body, READY_MS);
const base64 = (text: string): string => Buffer.from(text).toString('base64');

async function writeKeys(cluster: string): Promise<void> {
  for (let first = 0; first < KEYS; first += BATCH) {
    const success = Array.from({ length: BATCH }, (_, i) => ({
      requestPut: { key: base64(`/kept/${first + i}`), value: base64(`value ${first + i}`) },
    }));
    await ask(cluster, '/v3/kv/txn', { success });
  }
}
/** Those that begin with /kept/, or between other ends. */
async function look(
  cluster: string,
  from = '/kept/',
  end = '/kept0',
): Promise<{ keys: number; revision: number }> {
  const asked = { key: base64(from), range_end: base64(end), count_only: true };
  const { count, header } = (await ask(cluster, '/v3/kv/range', asked)) as {
    count?: string;
    header: { revision: string };
  };
  return { keys: Number(count ?? 0), revision: Number(header.revision) };
}
const countKeys = async (cluster: string): Promise<number> => (await look(cluster)).keys;
const lookAtAll = async (cluster: string): Promise<{ keys: number; revision: number }> =>
  look(cluster, '\0', '\0');

interface ListedBackup {
  readonly id: string;
  readonly clusterId: string;
  readonly snapshotBytes: number;
  readonly drilledKeys: number | null;
  readonly drilledRevision: number | null;
}
async function backUp(cluster: string): Promise<ListedBackup> {
  await installation.cli('backup', 'create', cluster, '--wait');
  const { body } = await installation.api(`/tenants/demo/backups?cluster=${cluster}`);
  const [newest] = (body as { items: [ListedBackup] }).items;
  return newest;
}
/** Makes the weekly restore drill due and waits for it. It takes the newest backup, so later ones are postponed. */
const drilled = ({ id, clusterId }: ListedBackup): Promise<ListedBackup> =>
  until('an etcd was started from the backup', READY_MS, async () => {
    const { body } = await installation.api('/tenants/demo/backups?cluster=alone');
    const found = (body as { items: ListedBackup[] }).items.find((backup) => backup.id === id);
    if (found?.drilledKeys !== null) {
      return found;
    }
    await installation.sql(
      `UPDATE backup_schedules SET drill_due_at = now(), due_at = now() + interval '5 minutes' WHERE cluster_id = $1`,
      [clusterId],
    );
    return undefined;
  });

test(
  'a one-machine control plane is rebuilt from its backup after the machine is destroyed',
  async () => {
    await create('alone', 'xs');
    const [lost = ''] = await refs('alone');
    await writeKeys('alone');
    const before = await lookAtAll('alone');
    const backup = await backUp('alone');
    const after = await lookAtAll('alone');
    // Compare three views of the backup: etcd's own tool, the restore drill, and the etcd that it was taken from.
    const { revision, totalKey } = await statusOfBackup(installation, backup);
    expect(await drilled(backup)).toMatchObject({ drilledKeys: before.keys, drilledRevision: revision });
    expect(totalKey).toBeGreaterThanOrEqual(before.keys);
    // The revision may have advanced, because kubelets renew their leases every few seconds.
    expect(revision).toBeGreaterThanOrEqual(before.revision);
    expect(revision).toBeLessThanOrEqual(after.revision);

    await destroy(lost);
    await until('another machine has taken its place', 5 * READY_MS, async () => {
      const [now = lost] = await refs('alone');
      return now === lost ? undefined : isReady('alone');
    });
    expect(await countKeys('alone')).toBe(KEYS);
    const told = await until('the loss is told', READY_MS, async () => {
      const text = `SELECT message FROM events WHERE reason = 'Restored'`;
      return (await installation.sql<{ message: string }>(text))[0]?.message;
    });
    expect(told).toContain('are lost');
  },
  LIMIT_MS,
);

test(
  'a new cluster restores every key from the backup of a destroyed three-machine cluster',
  async () => {
    await create('three', 'm');
    await writeKeys('three');
    const backup = await backUp('three');
    await Promise.all((await refs('three')).map(destroy));
    await create(
      'again',
      'm',
      `bootstrapSpec: { clusterUUID: ${backup.clusterId}, snapshot: ${backup.id} }\n`,
    );
    expect(await countKeys('again')).toBe(KEYS);
  },
  LIMIT_MS,
);

if (process.env['QUORATE_SOAK'] === '1') {
  test(
    'an etcd of 1 GiB is backed up, and restored with every key after its machine is destroyed',
    async () => {
      const count = 1024;
      /** 1 MiB that compresses to an eighth, about as Kubernetes objects do. */
      const valueOf = (n: number): Buffer => {
        const random = createHash('shake128', { outputLength: 2 ** 17 })
          .update(String(n))
          .digest();
        return Buffer.concat([random], 2 ** 20);
      };
      await create('large', 's');
      // Keep scheduled backups from competing with the writes.
      await installation.sql(
        `UPDATE clusters SET spec = spec || '{"explicitBackupInterval": true}' WHERE name = 'large'`,
      );
      // gRPC is several times as fast as etcd's JSON gateway. A PutRequest has the key in field 1 and the value in field 2.
      const etcd = new Client(`unix:${(await etcdOf('large')).socket}`, credentials.createInsecure());
      const same = (bytes: Buffer): Buffer => bytes;
      for (let n = 0; n < count; n += 1) {
        const request = new BinaryWriter()
          .uint32(10)
          .string(`/kept/${n}`)
          .uint32(18)
          .bytes(valueOf(n))
          .finish();
        await new Promise((resolve, reject) => {
          etcd.makeUnaryRequest('/etcdserverpb.KV/Put', same, same, Buffer.from(request), (error) =>
            error ? reject(error) : resolve(undefined),
          );
        });
      }
      etcd.close();
      const backup = await backUp('large');
      expect(backup.snapshotBytes).toBeGreaterThan(2 ** 30);

      const [lost = ''] = await refs('large');
      await destroy(lost);
      await until('another machine has taken its place', 2 * LIMIT_MS, async () => {
        const [now = lost] = await refs('large');
        return now === lost ? undefined : isReady('large');
      });
      expect(await countKeys('large')).toBe(count);
      for (const n of [0, count / 2, count - 1]) {
        const { kvs } = (await ask('large', '/v3/kv/range', { key: base64(`/kept/${n}`) })) as {
          kvs: [{ value: string }];
        };
        expect(kvs[0].value === valueOf(n).toString('base64')).toBe(true);
      }
    },
    3 * LIMIT_MS,
  );
}
