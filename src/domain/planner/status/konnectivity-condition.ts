/** The condition that shows whether the API server can reach the workers through konnectivity. It does not affect Ready. */
import { AGENT } from '../../konnectivity/konnectivity';
import type { ConditionDraft } from '../../shared/condition';
import { counted } from '../../shared/counted';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { isMachineReady } from '../observe/health/machine-health';
import { webhookThatBlocks } from '../observe/health/observe-controllers';
import { EXCLUDE_SYSTEM } from '../../kubernetes/blocking-webhooks';
import { memberMachines } from '../observe/supply/member-machines';

const type = 'KonnectivityReady';
const REMEDY =
  `logs, exec and webhooks can fail. Check DaemonSet ${AGENT.namespace}/${AGENT.name}, the path from the workers to ` +
  "the SideroLink tunnel or the cluster's gateway port, and TCP 8132 from Quorate to the control plane";

export function konnectivityConditions(snapshot: ClusterSnapshot): ConditionDraft[] {
  if (!snapshot.cluster.konnectivity) {
    return [];
  }
  const machines = memberMachines(snapshot);
  const workers = machines.filter((m) => m.role === 'worker' && isMachineReady(m)).length;
  const reports = machines.flatMap(({ facts }) =>
    facts?.lacksAgents === true ? 0 : (facts?.konnectivityAgents ?? []),
  );
  if (workers === 0) {
    return [{ type, status: 'True', reason: 'NoWorkers', message: 'no ready worker needs an agent' }];
  }
  if (reports.length === 0) {
    return [{ type, status: 'Unknown', reason: 'NoAnswer', message: 'no API server reports the agents' }];
  }
  const connected = Math.min(workers, ...reports);
  const message = `agents are connected on ${connected} of ${counted(workers, 'ready worker')}`;
  const webhook = webhookThatBlocks(snapshot, 'system pods');
  const remedy =
    webhook === undefined ? REMEDY : `${webhook} can block the agents' pods and tokens; ${EXCLUDE_SYSTEM}`;
  return connected === workers
    ? [{ type, status: 'True', reason: 'AgentsConnected', message }]
    : [{ type, status: 'False', reason: 'AgentsDisconnected', message: `${message}: ${remedy}` }];
}
