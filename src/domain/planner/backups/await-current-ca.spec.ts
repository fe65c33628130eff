import type { SnapshotBuilder } from '../../../../test/support/a-cluster';
import { ago, healthy, living, word } from '../../../../test/support/a-running-control-plane';
import type { MachineFacts } from '../../machines/machine-facts';
import { remember } from '../../machines/machine-history';
import { AGENT_NOTICE_MS } from '../observe/changes/await-agents';
import { planCluster } from '../plan-cluster';
import { CURRENT_CA_LIMIT_MS } from './await-current-ca';

const BEGUN_MS = 20 * 60_000;
const restore = {
  ...word,
  backupId: 'backup',
  clusterId: 'cluster',
  takenAt: ago(2 * BEGUN_MS),
  begunAt: ago(BEGUN_MS),
  formerNodes: [],
};

/** A restored cluster with one worker. A probe found the old CA `staleMs` ago. */
function restored(facts: Partial<MachineFacts>, staleMs?: number): SnapshotBuilder {
  const stale = { contact: 'configured', rootCa: 'stale' } as const;
  const history =
    staleMs === undefined ? healthy : remember({ history: healthy }, stale, 'control-plane', ago(staleMs));
  return living(1)
    .with({ restore, konnectivity: true, bootstrappedAt: ago(2 * 60_000) })
    .set({ id: 'w', name: 'w', role: 'worker', replicas: 1 })
    .machine('w1', 'ready', { setId: 'w' })
    .marked('a', { history })
    .seen('a', { rootCa: 'current', konnectivityAgents: 1, ...facts });
}

const endOf = (given: SnapshotBuilder): object | undefined =>
  planCluster(given.build()).steps.find(({ type }) => type === 'EndRestore');

test.each<[string, SnapshotBuilder, boolean]>([
  ['waits while kube-root-ca.crt has the old CA', restored({ rootCa: 'stale' }), false],
  ['waits while kube-root-ca.crt cannot be read', restored({ rootCa: 'unknown' }), false],
  ['waits for agents that may not have noticed the old CA yet', restored({}, AGENT_NOTICE_MS - 1), false],
  ['waits for an agent that is not connected', restored({ konnectivityAgents: 0 }, AGENT_NOTICE_MS), false],
  ['ends once the agents are connected again', restored({}, AGENT_NOTICE_MS), true],
  ['ends without the agents if the backup had the current CA', restored({ konnectivityAgents: 0 }), true],
  ['ends although an earlier restore had an old CA', restored({ konnectivityAgents: 0 }, BEGUN_MS + 1), true],
  [
    'ends with the current CA if the cluster has no agents',
    restored({}, 1).with({ konnectivity: false }),
    true,
  ],
])('a restore %s', (_, given, ends) => {
  expect(endOf(given) !== undefined).toBe(ends);
});

test('a restore whose CA stays old ends after the limit, and names what lacks the CA', () => {
  const given = restored({ rootCa: 'stale' }).with({ bootstrappedAt: ago(CURRENT_CA_LIMIT_MS) });
  expect(endOf(given)).toMatchObject({ lacksCa: 'kube-root-ca.crt' });
});
