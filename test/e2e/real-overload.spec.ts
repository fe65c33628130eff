/** A real API server outgrows its machine. The simulator watches that process, and kills it as the kernel would. */
import type { StoredVerdict } from '../../src/domain/planner/model/verdict';
import { generatedSecret } from '../support/generated-objects';
import type { KubeconfigClient } from '../support/kubeconfig-client';
import { describeOnLinux } from '../support/on-linux';
import { until } from './support/installation';
import { statusOf, write } from './support/lost-site-fixture';
import { startRealInstallation, STEP_MS } from './support/real-installation';
import { connectToShop, installation, sh, startSites, sync } from './support/sites-fixture';

const SECRETS = '/api/v1/namespaces/default/secrets';
/** Secrets of 1 MB. CRDs would fill the heap too, but with pointers, and collecting those takes many CPU minutes. */
const MAX_SECRETS = 700;

const verdictOfShop = async (): Promise<StoredVerdict> =>
  (JSON.parse(await sh('quorate cluster get shop -o json')) as { verdict: StoredVerdict }).verdict;

const eventsOf = async (...reasons: string[]): Promise<string[]> =>
  (await installation.sql<{ reason: string; message: string }>('SELECT reason, message FROM events'))
    .filter(({ reason }) => reasons.includes(reason))
    .map(({ message }) => message);

async function isOverloaded(): Promise<boolean> {
  const rows = await installation.sql(`SELECT FROM clusters WHERE verdict ->> 'reason' = 'Overloaded'`);
  return rows.length > 0;
}

/** Stores more Secrets whenever the API server is up, so that no restart can make them fit. Returns how many it stored. */
async function loadUntilOverloaded(client: KubeconfigClient): Promise<number> {
  let stored = 0;
  await until('the control plane is overloaded', STEP_MS, async () => {
    if (await isOverloaded()) {
      return true;
    }
    while (stored < MAX_SECRETS && (await isStored(client, stored))) {
      stored += 1;
    }
    return false;
  });
  return stored;
}

async function isStored(client: KubeconfigClient, index: number): Promise<boolean> {
  const answer = await client.call('POST', SECRETS, generatedSecret(index, 1e6));
  return answer?.status === 201 || answer?.status === 409;
}

describeOnLinux(
  'a control plane of size xs',
  { because: 'the simulator reads memory use from /proc' },
  () => {
    startSites(() =>
      startRealInstallation({
        SIMULATOR_OOM_KILLS: 'true',
        MONITORING_INTERVAL_SECONDS: '10',
        MACHINE_OUTAGE_SECONDS: '120',
      }),
    );
    jest.setTimeout(2 * STEP_MS);

    test('whose API server is killed for its memory is named as overloaded, and serves its data after the advised resize', async () => {
      await sync('shop', 'xs');
      const client = await connectToShop();
      await write(client, 'before');
      await until('the live heap is collected', STEP_MS, async () => {
        const { current } = JSON.parse(await sh('quorate cluster metrics shop -o json')) as {
          current: { apiServerHeapBytes: number | null };
        };
        return (current.apiServerHeapBytes ?? 0) > 2 ** 20 || undefined;
      });
      expect(await sh('kubectl get --raw /metrics')).toContain('\ngo_gc_gomemlimit_bytes 1.00663296e+09\n');

      const stored = await loadUntilOverloaded(client);

      const verdict = await verdictOfShop();
      expect(verdict).toMatchObject({ reason: 'Overloaded', actor: 'tenant', action: null });
      const [advised = ''] = /quorate cluster resize .*/.exec(verdict.next) ?? [];
      expect(advised).toBe('quorate cluster resize shop s');
      expect((await eventsOf('ClusterAtRisk', 'ClusterUnavailable')).join()).toContain(advised);
      expect(await sh('quorate stuck')).not.toContain('restore');

      await sh(`${advised} --yes --wait --timeout 12m`);

      await until('the cluster is available', STEP_MS, async () =>
        (await verdictOfShop()).reason === 'Serving' ? true : undefined,
      );
      expect(await statusOf(client, 'before')).toBe(200);
      const names = await sh('kubectl get secrets --no-headers --chunk-size 50');
      expect(names.split('\n').length).toBeGreaterThanOrEqual(stored);
      await write(client, 'after');
      expect(await sh('kubectl get --raw /metrics')).toContain('\ngo_gc_gomemlimit_bytes 2.617245696e+09\n');
      expect(await eventsOf('Repairing', 'Remediating', 'Restored', 'RollingBackConfig')).toEqual([]);
    });
  },
);
