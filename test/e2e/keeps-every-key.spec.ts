/**
 * Tests a control plane on real etcd under constant writes, through an upgrade, repeated power failures, a destroyed
 * machine and two resizes. No acknowledged write may be lost, and etcd must always have quorum.
 */
import { quorumOf } from '../../src/domain/quorum/etcd-membership';
import { KubeconfigClient } from '../support/kubeconfig-client';
import { EtcdWatch } from './support/etcd-watch';
import { Installation, READY_MS, until } from './support/installation';
import { rounds } from './support/rounds';
import { CONFIG_MAPS, Writer } from './support/writer';

const NAME = 'kept';
const FAILURES = rounds(20);
const LIMIT_MS = 20 * 60_000;

/** Seeded, so that a failing run can be repeated: E2E_SEED. */
const seed = Number(process.env['E2E_SEED'] ?? Date.now() % 100_000);
let state = seed;
function random(): number {
  state = (state * 1_103_515_245 + 12_345) % 2_147_483_648;
  return state / 2_147_483_648;
}
const pause = (ms: number): Promise<void> => new Promise((wake) => setTimeout(wake, ms));

let installation: Installation;
let watch: EtcdWatch;
let client: KubeconfigClient;
let writer: Writer;
beforeAll(async () => {
  installation = await Installation.start({ SIMULATOR_ETCD: 'real' });
  watch = new EtcdWatch(installation.dir);
}, READY_MS);
afterAll(async () => {
  await writer.stop();
  await watch.stop();
  await installation.remove();
}, READY_MS);

async function sync(size: string, talos: string): Promise<void> {
  const template = `kind: Cluster
name: ${NAME}
kubernetes: { version: v1.35.2 }
talos: { version: v${talos} }
---
kind: ControlPlane
managed: { enabled: true, size: ${size} }
`;
  const { status, body } = await installation.api('/tenants/demo/templates:sync?accept=minor,destroy', {
    method: 'POST',
    body: JSON.stringify({ template }),
  });
  expect({ status, body }).toMatchObject({ status: 202 });
}

interface MachineRow {
  readonly ref: string;
  readonly version: string;
  /** Absent while its etcd does not answer. */
  readonly members: readonly { hostname: string; isLearner: boolean }[] | null;
}
const machines = (): Promise<MachineRow[]> =>
  installation.sql<MachineRow>(
    `SELECT m.provider_machine_ref AS ref, m.facts ->> 'talosVersion' AS version, m.facts -> 'etcd' -> 'members' AS members
     FROM machines m JOIN clusters c ON c.id = m.cluster_id WHERE c.name = $1 AND m.gone_at IS NULL ORDER BY 1`,
    [NAME],
  );

/** Waits until the cluster is Ready and idle with `count` machines, each of which reports that many voters. */
const settled = (count: number): Promise<MachineRow[]> =>
  until(`${count} machines, and nothing to do`, 5 * READY_MS, async () => {
    const { body } = await installation.api(`/tenants/demo/clusters/${NAME}`);
    const open = await installation.sql(
      `SELECT 1 FROM operations o JOIN clusters c ON c.id = o.cluster_id WHERE c.name = $1 AND o.state IN ('Pending', 'Running')`,
      [NAME],
    );
    const rows = await machines();
    const whole = rows.every((row) => row.members?.filter((m) => !m.isLearner).length === count);
    const isReady = (body as { state: string }).state === 'Ready' && open.length === 0;
    return isReady && rows.length === count && whole ? rows : undefined;
  });

test(
  'a cluster is created, then upgraded while a client writes',
  async () => {
    await sync('m', '1.12.11');
    await settled(3);
    const { stdout } = await installation.cli('cluster', 'kubeconfig', NAME);
    client = new KubeconfigClient(stdout);
    writer = new Writer(client);
    await until('the first keys', READY_MS, () => (writer.acknowledged.size > 10 ? true : undefined));
    await sync('m', '1.13.9');
    await until('every machine runs the new Talos', 5 * READY_MS, async () =>
      (await machines()).every(({ version }) => version === '1.13.9') ? true : undefined,
    );
    await settled(3);
  },
  LIMIT_MS,
);

test(
  `the cluster recovers from ${FAILURES} power failures of one random machine each (seed ${seed})`,
  async () => {
    for (let failure = 0; failure < FAILURES; failure += 1) {
      const rows = await settled(3);
      const { ref } = rows[Math.floor(random() * rows.length)] ?? { ref: '' };
      await installation.simulator('PUT', '/faults', { kind: 'die', machine: ref });
      await pause(random() * 2_000);
      await installation.simulator('PUT', '/faults', { kind: 'none', machine: ref });
      const since = Date.now();
      await until('all of etcd is back', READY_MS, async () => {
        const cloud = await installation.cloudMachines('platform');
        const runs = cloud.find((m) => m.ref === ref)?.stage === 'running';
        return runs && watch.isWholeSince(since) ? true : undefined;
      });
    }
    await settled(3);
  },
  LIMIT_MS,
);

test(
  'a destroyed machine is replaced',
  async () => {
    const [lost] = await settled(3);
    await installation.simulator('DELETE', `/machines/${encodeURIComponent(lost?.ref ?? '')}`);
    await until('it is noticed', READY_MS, async () =>
      (await machines()).some(({ ref }) => ref === lost?.ref) ? undefined : true,
    );
    expect((await settled(3)).map(({ ref }) => ref)).not.toContain(lost?.ref);
  },
  LIMIT_MS,
);

test(
  'the control plane scales from three machines to five and back',
  async () => {
    await sync('xl', '1.13.9');
    await settled(5);
    await sync('m', '1.13.9');
    await settled(3);
  },
  LIMIT_MS,
);

test(
  'every acknowledged key is present, and etcd never lost quorum',
  async () => {
    await writer.stop();
    await watch.stop();
    const listed = await until('the list', READY_MS, async () => {
      const answer = await client.call('GET', CONFIG_MAPS);
      return answer?.status === 200
        ? (answer.body as { items: { metadata: { name: string } }[] }).items.map((i) => i.metadata.name)
        : undefined;
    });
    const there = new Set(listed);
    expect([...writer.acknowledged].filter((name) => !there.has(name))).toEqual([]);
    expect(writer.acknowledged.size).toBeGreaterThan(500);
    expect(watch.samples.length).toBeGreaterThan(100);
    expect(watch.samples.filter(({ voters, healthy }) => healthy < quorumOf(voters))).toEqual([]);
  },
  LIMIT_MS,
);
