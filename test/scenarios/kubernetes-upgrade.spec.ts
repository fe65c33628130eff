/**
 * Tests a minor Kubernetes upgrade: on three managed machines, with hidden nodes, and after
 * Talos.
 */
import { COMPONENTS } from '../../src/domain/kubernetes/components';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';

const OLD = { kubernetesVersion: '1.35.4' };
const NEW = { kubernetesVersion: '1.36.3' };
let world: ClusterFixture;
beforeAll(async () => {
  world = await ClusterFixture.start();
}, LIMIT_MS);
afterAll(() => world.stop(), LIMIT_MS);

async function until(id: string, what: string, check: () => Promise<boolean>): Promise<void> {
  try {
    await eventually(what, check, LIMIT_MS);
  } catch (error) {
    throw new Error(`${String(error)}: ${await world.explain(id)}`);
  }
}

const isReady = async (id: string): Promise<boolean> => (await world.state(id)) === 'Ready';

interface Operation {
  readonly kind: string;
  readonly state: string;
  readonly code: string | null;
}

const operations = async (id: string): Promise<Operation[]> =>
  (
    await world.sql.query<Operation>(
      `SELECT kind, state, error ->> 'code' AS code FROM operations WHERE cluster_id = $1 AND kind <> 'create' ORDER BY id`,
      [id],
    )
  ).rows;

const isOver = async (id: string): Promise<boolean> =>
  (await operations(id)).every(({ state }) => !['Pending', 'Running'].includes(state));

/** The component versions on each machine, as its Talos API reports them. */
const running = async (id: string): Promise<Record<string, string>[]> =>
  (
    await world.sql.query<{ versions: Record<string, string> }>(
      `SELECT facts -> 'kubernetesVersions' AS versions FROM machines WHERE cluster_id = $1 ORDER BY hostname`,
      [id],
    )
  ).rows.map(({ versions }) => versions);

/** What each step upgraded according to the events, such as `kube-scheduler, kubelet`. */
const sent = async (id: string): Promise<string[]> =>
  (
    await world.sql.query<{ part: string }>(
      `SELECT substring(message FROM '^[^ ]+ (?:upgrading )?([^0-9]+) [0-9]') AS part FROM events WHERE cluster_id = $1 AND reason = 'UpgradeStarted' ORDER BY first_at`,
      [id],
    )
  ).rows.map(({ part }) => part);

const API = 'kube-apiserver';
const CLIENTS = 'kube-controller-manager, kube-scheduler';
const allNew = Object.fromEntries(
  COMPONENTS.filter((one) => one !== 'proxy').map((one) => [one, NEW.kubernetesVersion]),
);

test(
  'a managed control plane upgrades one minor, API servers first and one machine at a time',
  async () => {
    const id = await world.create('raised', 'm', 3, 0, undefined, OLD);
    await until(id, 'it is made', () => isReady(id));
    await world.upgrade(id, NEW, 'upgrade-kubernetes');
    await until(id, 'it is upgraded', () => isOver(id));
    expect(await operations(id)).toEqual([{ kind: 'upgrade-kubernetes', state: 'Succeeded', code: null }]);
    expect(await running(id)).toEqual([allNew, allNew, allNew]);
    const rest = `${CLIENTS}, kubelet`;
    expect(await sent(id)).toEqual([API, API, `${API}, ${CLIENTS}`, rest, rest, 'kubelet']);
    expect(await world.overlaps(id)).toBe(0);
    const { rows } = await world.sql.query('SELECT kubernetes_span AS span FROM clusters WHERE id = $1', [
      id,
    ]);
    expect(rows).toEqual([{ span: { lowest: '1.36.3', highest: '1.36.3' } }]);
    const proxy = await world.kubernetes(id, '/apis/apps/v1/namespaces/kube-system/daemonsets/kube-proxy');
    expect(JSON.stringify(proxy?.['spec'])).toContain('kube-proxy:v1.36.3');
  },
  3 * LIMIT_MS,
);

test(
  'a control plane with hidden nodes upgrades Talos first, then all of Kubernetes in one step',
  async () => {
    const id = await world.create('hidden', 's', 1, 0, undefined, { ...OLD, talosVersion: '1.13.8' });
    await world.hideNodes(id);
    await until(id, 'it is made', () => isReady(id));
    await world.upgrade(id, { ...NEW, talosVersion: '1.13.9' }, 'upgrade', 'upgrade-kubernetes');
    await world.waiveBackup(id);
    await until(id, 'it is upgraded', () => isOver(id));
    expect(await operations(id)).toEqual([
      { kind: 'upgrade', state: 'Succeeded', code: null },
      { kind: 'upgrade-kubernetes', state: 'Succeeded', code: null },
    ]);
    expect(await running(id)).toEqual([allNew]);
    expect(await sent(id)).toEqual(['Talos', `${API}, ${CLIENTS}, kubelet`]);
    const { rows } = await world.sql.query<{ node: unknown }>(
      `SELECT facts -> 'nodeReady' AS node FROM machines WHERE cluster_id = $1`,
      [id],
    );
    expect(rows).toEqual([{ node: null }]);
  },
  3 * LIMIT_MS,
);

test(
  'missing images stop the upgrade before any change, and the version can be reverted',
  async () => {
    const id = await world.create('mistyped', 's', 1, 0, undefined, OLD);
    await until(id, 'it is made', () => isReady(id));
    await world.upgrade(id, { kubernetesVersion: '1.35.39' }, 'upgrade-kubernetes');
    await until(id, 'it says what is missing', async () =>
      (await world.explain(id)).includes('ImagesMissing'),
    );
    expect(await sent(id)).toEqual([]);
    await world.upgrade(id, OLD);
    await until(id, 'it is as it was', () => isOver(id));
    expect((await operations(id)).map(({ state }) => state)).toEqual(['Succeeded']);
  },
  3 * LIMIT_MS,
);
