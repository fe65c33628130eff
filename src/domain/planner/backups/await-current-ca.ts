/**
 * A backup from before a CA rotation brings back the old CA in kube-root-ca.crt. Kubelets hand it to pods until the
 * controller manager publishes the current one again, and the konnectivity agents cannot connect with it.
 */
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { AGENT_NOTICE_MS } from '../observe/changes/await-agents';
import { memberMachines } from '../observe/supply/member-machines';

/** A broken worker or a disabled controller manager must not keep a restore from ending. */
export const CURRENT_CA_LIMIT_MS = 10 * 60_000;

/** Says what does not have the current CA yet, as the API server of `via` reports it. */
export function whoLacksCurrentCa(snapshot: ClusterSnapshot, { facts }: MachineView): string | undefined {
  const { cluster, machines, now } = snapshot;
  if ((facts?.rootCa ?? 'current') !== 'current') {
    return 'kube-root-ca.crt';
  }
  const staleAt = Math.max(...machines.map(({ history }) => history.staleRootCaAt?.getTime() ?? 0));
  const workers = memberMachines(snapshot).filter(
    (m) => m.role === 'worker' && m.facts?.contact === 'configured',
  );
  const wasStale = staleAt > (cluster.restore?.begunAt ?? now).getTime();
  if (!wasStale || !cluster.konnectivity || workers.length === 0) {
    return undefined;
  }
  const areConnected =
    now.getTime() - staleAt >= AGENT_NOTICE_MS && (facts?.konnectivityAgents ?? 0) >= workers.length;
  return areConnected ? undefined : 'the konnectivity agents';
}
