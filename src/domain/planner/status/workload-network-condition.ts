/**
 * The condition for what a tenant's pods need, as far as it shows without running one: CoreDNS and KubeSpan. It does not
 * affect Ready, which is about the control plane.
 */
import type { MachineFacts } from '../../machines/machine-facts';
import { nodeNameOf } from '../../machines/reported-names';
import { findAddressClash } from '../../network/address-clash';
import { describeOverlap } from '../../network/subnet-overlap';
import type { ConditionDraft } from '../../shared/condition';
import type { ConditionReason } from '../../shared/condition-names';
import { firstFew } from '../../shared/first-few';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { isMachineReady } from '../observe/health/machine-health';
import { subnetOverlapOf } from '../observe/health/observe-subnets';
import { platformAddresses } from '../observe/health/platform-addresses';
import { isRunByPlatform } from '../observe/supply/is-run-by-platform';
import { memberMachines } from '../observe/supply/member-machines';

type Addons = NonNullable<MachineFacts['networkAddons']>;

/** KubeSpan needs up to half a minute to connect a machine that has started. */
export const HANDSHAKE_MS = 60_000;

type Pair = readonly [MachineView, MachineView];

const draft = (
  status: ConditionDraft['status'],
  reason: ConditionReason,
  message: string,
): ConditionDraft => ({
  type: 'WorkloadNetworkReady',
  status,
  reason,
  message,
});

export function workloadNetworkCondition(snapshot: ClusterSnapshot): ConditionDraft {
  const observed = observedCondition(snapshot);
  const [overlap] = memberMachines(snapshot).flatMap((machine) => {
    const found = subnetOverlapOf(snapshot, machine);
    return found === undefined ? [] : [describeOverlap(found, machine.hostname)];
  });
  // A cluster may work despite an overlap, so that must not hide a failure.
  return overlap === undefined || observed.status === 'False'
    ? observed
    : draft('False', 'AddressClash', overlap);
}

function observedCondition(snapshot: ClusterSnapshot): ConditionDraft {
  const machines = memberMachines(snapshot);
  const ready = machines.filter(isMachineReady);
  const clash = findClash(snapshot, machines);
  if (clash !== undefined) {
    return draft('False', 'AddressClash', clash);
  }
  if (!ready.some(({ role }) => role === 'worker')) {
    return draft('True', 'NoWorkers', 'no ready worker needs the pod network');
  }
  const [addons] = machines.flatMap(({ facts }) => facts?.networkAddons ?? []);
  if (addons === undefined) {
    return draft('Unknown', 'NoAnswer', 'no API server reports the state of CoreDNS');
  }
  const hint = `run "quorate cluster check ${snapshot.cluster.name}"`;
  const dns = dnsProblem(addons);
  if (!addons.hasFlannel) {
    return dns === undefined
      ? draft('True', 'OwnNetwork', `the cluster has its own CNI; to test it, ${hint}`)
      : draft('Unknown', 'OwnNetwork', `the cluster has its own CNI, and ${dns}; ${hint}`);
  }
  const down = pairsWithoutPath(
    snapshot,
    ready.filter((machine) => !hasJustJoined(snapshot, machine)),
  );
  if (down.length > 0) {
    return draft('False', 'PeersDown', describeDownPairs(snapshot, down, hint));
  }
  if (dns !== undefined) {
    return draft('False', 'DnsNotReady', `${dns}; ${hint}`);
  }
  const served = addons.coreDns === undefined ? 'the cluster has its own DNS' : 'CoreDNS is ready';
  return draft(
    'True',
    'NetworkReady',
    snapshot.cluster.managed ? `${served}, and no KubeSpan peer is down` : served,
  );
}

/** A new control-plane machine can get the address of a worker that already runs. */
function findClash(snapshot: ClusterSnapshot, machines: readonly MachineView[]): string | undefined {
  const platform = platformAddresses(snapshot);
  const running = machines.filter(({ role, facts }) => role === 'worker' && facts?.contact === 'configured');
  const [first] = (snapshot.cluster.managed ? running : []).flatMap(({ hostname, facts }) => {
    const clash = findAddressClash(facts?.network?.addresses ?? [], platform);
    return clash === undefined ? [] : [`${hostname}: ${clash}`];
  });
  return first;
}

function dnsProblem({ coreDns }: Addons): string | undefined {
  return coreDns?.readyPods === 0 ? 'no CoreDNS pod is ready' : undefined;
}

const hasJustJoined = ({ now }: ClusterSnapshot, { history }: MachineView): boolean =>
  [history.healthyAt, history.returnedAt].some(
    (at) => at !== undefined && now.getTime() - at.getTime() < HANDSHAKE_MS,
  );

/** Whether a machine that has just joined still lacks a path to a peer, so that the condition must be decided again soon. */
export function awaitsHandshake(snapshot: ClusterSnapshot): boolean {
  const ready = memberMachines(snapshot).filter(isMachineReady);
  const isNew = (machine: MachineView): boolean => hasJustJoined(snapshot, machine);
  return ready.some(isNew) && pairsWithoutPath(snapshot, ready).some((pair) => pair.some(isNew));
}

/** With konnectivity, workers need no path to the control plane. Either side's report that a peer is up counts. */
function pairsWithoutPath({ cluster }: ClusterSnapshot, ready: readonly MachineView[]): Pair[] {
  const peers = ready.filter((m) => m.role === 'worker' || !cluster.konnectivity);
  const seen = new Map(
    peers.flatMap((m) => (m.facts?.peersUp ? [[m, new Set(m.facts.peersUp)] as const] : [])),
  );
  const sees = (from: MachineView, to: MachineView): boolean => seen.get(from)?.has(nodeNameOf(to)) === true;
  const observers = [...seen.keys()].filter(({ role }) => role === 'worker');
  return observers.flatMap((from) =>
    peers.filter((to) => to !== from && !sees(from, to) && !sees(to, from)).map((to) => [from, to] as const),
  );
}

/** The tenant can open a port only on its own machines. */
function describeDownPairs(snapshot: ClusterSnapshot, pairs: readonly Pair[], hint: string): string {
  const own = pairs.filter((pair) => !pair.every((machine) => isRunByPlatform(snapshot, machine)));
  const names = (own.length > 0 ? own : pairs).map((pair) =>
    pair
      .map((m) => m.hostname)
      .sort()
      .join(' and '),
  );
  const advice =
    own.length > 0
      ? `open UDP 51820 on one machine of each pair, and ${hint}`
      : 'the platform runs these machines';
  return `KubeSpan is down between ${firstFew([...new Set(names)].sort())}: ${advice}`;
}
