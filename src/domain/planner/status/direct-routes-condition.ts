/** The condition that names the workers which reach their control plane only through Quorate. It does not affect Ready. */
import { MEMBERS_MANIFEST } from '../../konnectivity/agent-manifests';
import { nodeNameOf } from '../../machines/reported-names';
import type { ConditionDraft } from '../../shared/condition';
import { firstFew } from '../../shared/first-few';
import { outdatedAgents } from '../manifests/agent-rollout';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { isMachineReady } from '../observe/health/machine-health';
import { isRunByPlatform } from '../observe/supply/is-run-by-platform';
import { HANDSHAKE_MS } from './workload-network-condition';
import { memberMachines } from '../observe/supply/member-machines';

export const DIRECT_ROUTES = 'DirectRoutesReady';

type Cause = Pick<ConditionDraft, 'reason' | 'message'>;
type Path = 'up' | 'down' | 'unknown';

/** Present for a managed cluster with a ready worker. */
export function directRoutesConditions(snapshot: ClusterSnapshot): ConditionDraft[] {
  const ready = memberMachines(snapshot).filter(isMachineReady);
  const workers = ready.filter(({ role }) => role === 'worker');
  const members = ready.filter(({ role }) => role === 'control-plane');
  if (!snapshot.cluster.managed || workers.length === 0) {
    return [];
  }
  const pathOf = observePaths(snapshot, members, workers);
  const cut = workers.filter((worker) => pathOf(worker) === 'down');
  const cause = cut.length > 0 ? describeCut(snapshot, cut) : describeAgents(snapshot, workers);
  if (cause !== undefined) {
    return [{ type: DIRECT_ROUTES, status: 'False', ...cause }];
  }
  const unknown = workers.filter((worker) => pathOf(worker) === 'unknown');
  if (unknown.length > 0) {
    const message = `the KubeSpan paths from ${names(unknown)} to the control plane are not known yet`;
    return [{ type: DIRECT_ROUTES, status: 'Unknown', reason: 'NoAnswer', message }];
  }
  const message = 'every ready worker reaches the control plane without Quorate';
  return [{ type: DIRECT_ROUTES, status: 'True', reason: 'RoutesUp', message }];
}

/** With konnectivity, each API server needs the worker's agent. Without it, one API server is enough. */
function observePaths(
  { cluster }: ClusterSnapshot,
  members: readonly MachineView[],
  workers: readonly MachineView[],
): (worker: MachineView) => Path {
  const peers = new Map([...members, ...workers].map((m) => [m, new Set(m.facts?.peersUp)]));
  const sees = (from: MachineView, to: MachineView): boolean => peers.get(from)?.has(nodeNameOf(to)) === true;
  const between = (worker: MachineView, member: MachineView): Path => {
    if (sees(member, worker) || sees(worker, member)) {
      return 'up';
    }
    return canJudge(member, worker) ? 'down' : 'unknown';
  };
  const order: readonly Path[] = cluster.konnectivity ? ['down', 'unknown', 'up'] : ['up', 'unknown', 'down'];
  return (worker) => order.find((path) => members.some((m) => between(worker, m) === path)) ?? 'unknown';
}

/** Whether the member listed its peers when both machines had been up for long enough to connect. */
function canJudge(member: MachineView, worker: MachineView): boolean {
  const starts = [member, worker].flatMap(({ history }) => [history.healthyAt, history.returnedAt]);
  const listedAt = member.facts?.peersUp === undefined ? undefined : member.factsAt?.getTime();
  return listedAt !== undefined && starts.every((at) => listedAt - (at?.getTime() ?? 0) >= HANDSHAKE_MS);
}

const names = (workers: readonly MachineView[]): string => firstFew(workers.map(nodeNameOf).sort());

function describeCut(snapshot: ClusterSnapshot, cut: readonly MachineView[]): Cause {
  const own = cut.filter((worker) => !isRunByPlatform(snapshot, worker));
  const fix =
    own.length > 0
      ? `open UDP 51820 on ${names(own)}, or ask the platform's operator to open it on the control plane`
      : "the platform runs these machines, so ask the platform's operator";
  const problem = `KubeSpan is down between a control-plane machine and ${names(cut)}`;
  return { reason: 'PeersDown', message: `${problem}, so that path depends on Quorate: ${fix}` };
}

function describeAgents(snapshot: ClusterSnapshot, workers: readonly MachineView[]): Cause | undefined {
  const members = snapshot.manifests.find(
    ({ name, need }) => name === MEMBERS_MANIFEST && need !== 'removal',
  );
  const describe = (which: string, why: string): Cause => ({
    reason: 'AgentsIndirect',
    message: `webhooks, logs and exec on ${which} depend on Quorate, because ${why}`,
  });
  const all = names(workers);
  const seeRollout = 'see the condition “Konnectivity up to date”';
  if (!snapshot.cluster.konnectivity) {
    return undefined;
  }
  if (members === undefined) {
    return describe(all, "the platform has not rolled out the agents' direct routes to this cluster yet");
  }
  if (members.restartsAgents === true) {
    return describe(all, `the agents have no direct routes yet: ${seeRollout}`);
  }
  if (members.failure !== undefined) {
    return describe(all, `the agents' list of members cannot be updated: ${members.failure.message}`);
  }
  return outdatedAgents(snapshot) > 0
    ? describe(`some of ${all}`, `their agents have yet to restart: ${seeRollout}`)
    : undefined;
}
