import { aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import type { MachineFacts } from '../../machines/machine-facts';
import { planCluster } from '../plan-cluster';

type Addons = MachineFacts['networkAddons'];

const READY: Addons = { hasFlannel: true, coreDns: { readyPods: 2 } };
const NO_DNS: Addons = { hasFlannel: true, coreDns: { readyPods: 0 } };
const at = (address: string) => ({ network: { addresses: [address], dependsOn: [] } });

const withoutWorkers = (networkAddons: Addons): SnapshotBuilder =>
  aCluster(1)
    .with({ bootstrappedAt: T0, wasReady: true })
    .machine('cp', 'ready')
    .seen('cp', { ...(networkAddons && { networkAddons }), ...at('10.0.0.2') });

/** Two workers, and the peers that each sees as up. */
const cluster = (
  addons: Addons,
  a = ['b', 'cp'],
  b = ['a', 'cp'],
  sourceKind: 'class' | 'managed' = 'class',
): SnapshotBuilder =>
  withoutWorkers(addons)
    .set({ id: 'w', name: 'workers', role: 'worker', replicas: 2, sourceKind })
    .machine('a', 'ready', { setId: 'w' })
    .machine('b', 'ready', { setId: 'w' })
    .seen('a', { peersUp: a })
    .seen('b', { peersUp: b });

const CASES: [string, SnapshotBuilder, string, RegExp][] = [
  ['ready CoreDNS and all peers up', cluster(READY), 'True NetworkReady', /CoreDNS is ready/],
  ['no workers and pending CoreDNS', withoutWorkers(NO_DNS), 'True NoWorkers', /no ready worker/],
  ['no ready CoreDNS pod', cluster(NO_DNS), 'False DnsNotReady', /quorate cluster check demo/],
  ['its own DNS', cluster({ hasFlannel: true }), 'True NetworkReady', /own DNS/],
  [
    'its own CNI and peers down',
    cluster({ ...READY, hasFlannel: false }, [], []),
    'True OwnNetwork',
    /own CNI/,
  ],
  [
    'its own CNI and no CoreDNS pod',
    cluster({ ...NO_DNS, hasFlannel: false }),
    'Unknown OwnNetwork',
    /own CNI/,
  ],
  ['no report from an API server', cluster(undefined), 'Unknown NoAnswer', /no API server/],
  [
    'workers behind two NATs',
    cluster(READY, ['cp'], ['cp']),
    'False PeersDown',
    /between a and b: .*UDP 51820/,
  ],
  [
    'a worker that has only just joined',
    cluster(READY, ['cp'], ['cp']).marked('b', { history: { healthyAt: T0 } }),
    'True NetworkReady',
    /ready/,
  ],
  [
    'a worker that joined a minute ago and has no peers',
    cluster(READY, ['cp'], ['cp']).marked('b', { history: { healthyAt: later(-60_000) } }),
    'False PeersDown',
    /between a and b/,
  ],
  [
    'no path between two machines of the platform',
    cluster(READY, ['cp'], ['cp'], 'managed'),
    'False PeersDown',
    /between a and b: the platform runs these machines$/,
  ],
  [
    'a peer that only one side sees yet',
    cluster(READY, ['cp']),
    'True NetworkReady',
    /no KubeSpan peer is down/,
  ],
  ['a worker without the control plane', cluster(NO_DNS, ['b']), 'False PeersDown', /between a and cp:/],
  [
    'konnectivity and no path to the control plane',
    cluster(READY, ['b'], ['a']).with({ konnectivity: true }),
    'True NetworkReady',
    /ready/,
  ],
  [
    'a worker that is down',
    cluster(READY, ['cp'], []).seen('b', { contact: 'unreachable' }),
    'True NetworkReady',
    /ready/,
  ],
  [
    "a worker with the control plane's address",
    cluster(READY).seen('b', at('10.0.0.2')),
    'False AddressClash',
    /^b: the address 10\.0\.0\.2/,
  ],
];

test.each(CASES.map(([input, given, verdict, message]) => ({ input, given, verdict, message })))(
  'a cluster with $input is $verdict',
  ({ given, verdict, message }) => {
    const { conditions, explain, state } = planCluster(given.build());
    const found = conditions.find(({ type }) => type === 'WorkloadNetworkReady');
    expect([`${found?.status} ${found?.reason}`, found?.message]).toEqual([
      verdict,
      expect.stringMatching(message),
    ]);
    expect(explain.waiting.some(({ on }) => on === 'the workload network')).toBe(verdict.startsWith('False'));
    expect(state).toBe('Ready');
  },
);

test.each([
  { input: 'lacks a peer', peers: ['cp'], delayMs: 10_000 },
  { input: 'has all its peers', peers: ['a', 'cp'], delayMs: 60_000 },
])('a cluster whose new worker $input is reconciled again after $delayMs ms', ({ peers, delayMs }) => {
  const given = cluster(READY, ['cp'], peers).marked('b', { history: { healthyAt: T0 } });
  const plan = planCluster(given.build());
  expect(plan.requeueAfterMs).toBe(delayMs);
});
