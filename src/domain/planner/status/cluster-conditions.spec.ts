import type { SnapshotBuilder } from '../../../../test/support/a-cluster';
import { failing, living, silent } from '../../../../test/support/a-running-control-plane';
import type { MachineFacts } from '../../machines/machine-facts';
import { planCluster } from '../plan-cluster';

const SERVES = { kubernetesAnswers: true, kubernetesServes: true } as const;

/** A control plane of one machine, whose Talos API does not answer. */
const alone = (facts: Partial<MachineFacts>): SnapshotBuilder =>
  living(1, '').machine('a', 'down', silent(60_000, 'a')).seen('a', facts);

function conditionOf(given: SnapshotBuilder, type: string): string {
  const found = planCluster(given.build()).conditions.find((one) => one.type === type);
  return `${found?.status}: ${found?.message}`;
}

test.each<[string, string, string, SnapshotBuilder]>([
  [
    'a hung Talos API',
    'APIServerAvailable',
    'True: the Kubernetes API is available on 1 of 1 machine',
    alone(SERVES),
  ],
  [
    'a hung Talos API',
    'EtcdHealthy',
    "Unknown: the Talos API does not answer, so etcd's state is unknown",
    alone(SERVES),
  ],
  [
    'a hung Talos API',
    'Available',
    "Unknown: the Kubernetes API is serving, but etcd's quorum is not confirmed",
    alone(SERVES),
  ],
  [
    'a dead machine',
    'APIServerAvailable',
    'False: the Kubernetes API is available on 0 of 1 machine',
    alone({}),
  ],
  [
    'a SideroLink server that is down',
    'APIServerAvailable',
    'Unknown: the state of the Kubernetes API is unknown on 1 of 1 machine',
    alone({ link: 'Unknown' }),
  ],
  [
    'one hung machine of three',
    'EtcdHealthy',
    'False: 2/3 members healthy, 1 unknown, 2 needed for quorum',
    failing('c', 'hung'),
  ],
])('with %s, %s is %s', (_title, type, expected, given) => {
  expect(conditionOf(given, type)).toBe(expected);
});
