/** Reports which network path of a machine is broken. See docs/networking.md. */
import type { ObservedLink } from '../../link/link-state';
import type { Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { lacksDiscovery, NO_DISCOVERY } from '../observe/health/observe-discovery';
import { describeInstallTrouble } from '../observe/health/describe-installation';
import { isRunByPlatform } from '../observe/supply/is-run-by-platform';
import { agentRolloutConditions } from '../manifests/agent-rollout';
import { konnectivityConditions } from './konnectivity-condition';
import { workloadNetworkCondition } from './workload-network-condition';
import { memberMachines } from '../observe/supply/member-machines';
import type { Wait } from '../model/wait';

/** How long a network path must fail before it is reported. Shorter failures are usually an installation or a reboot. */
const SETTLE_MS = 3 * 60_000;

const LINK_PROBLEMS: Readonly<Record<Exclude<ObservedLink, 'Connected'>, string>> = {
  Unknown: "Quorate's link service is down or restarting; the machine is not replaced meanwhile",
  Disconnected: 'the SideroLink tunnel is down: check that the machine is on and can connect to Quorate',
  Joining:
    'the SideroLink tunnel is up, but the machine has not accepted its identity: it must be in maintenance mode',
};

export function explainNetworkPaths(snapshot: ClusterSnapshot): Contribution {
  const waiting = memberMachines(snapshot).flatMap((machine) => {
    const message = lacksDiscovery(snapshot, machine) ? NO_DISCOVERY : describePath(snapshot, machine);
    return message === undefined ? [] : [{ on: machine.hostname, message }];
  });
  // A rollout that waits for its tenant or the window may wait for days, and must not keep the cluster from being idle.
  const rollout = agentRolloutConditions(snapshot).filter(({ reason }) =>
    ['Applying', 'Waiting'].includes(reason),
  );
  const agents = [...konnectivityConditions(snapshot), ...rollout]
    .filter(({ status }) => status === 'False')
    .map((condition): Wait => ({ on: 'konnectivity', cause: 'Konnectivity', condition }));
  const condition = workloadNetworkCondition(snapshot);
  const workload: Wait[] =
    condition.status === 'False' ? [{ on: 'the workload network', cause: 'WorkloadNetwork', condition }] : [];
  return { steps: [], waiting: [...waiting, ...agents, ...workload] };
}

function describePath(snapshot: ClusterSnapshot, machine: MachineView): string | undefined {
  if (describeInstallTrouble(snapshot, machine) !== undefined) {
    return undefined;
  }
  const message = brokenPath(snapshot, machine);
  return isRunByPlatform(snapshot, machine)
    ? message?.replace(/: .*/, '; the platform runs this machine')
    : message;
}

/** Any advice follows a colon. */
function brokenPath({ now, cluster }: ClusterSnapshot, machine: MachineView): string | undefined {
  const { facts, history, role, installation, linked } = machine;
  if (facts?.link !== undefined && facts.link !== 'Connected') {
    return LINK_PROBLEMS[facts.link];
  }
  if (facts === undefined || now.getTime() - (history.unhealthySince ?? now).getTime() < SETTLE_MS) {
    return undefined;
  }
  const isNewWorker =
    role === 'worker' && installation === 'ConfigApplied' && history.healthyAt === undefined;
  if (facts.contact === 'unreachable') {
    return facts.certificateFault === undefined ? talosApiProblem(linked === true, isNewWorker) : undefined;
  }
  const hasNoNode = facts.nodeReady === undefined && facts.services?.['kubelet']?.state === 'Running';
  return isNewWorker && hasNoNode && cluster.availableSince !== undefined
    ? `its kubelet has not registered: check the path to the API server through ${linked === true ? 'the SideroLink tunnel' : "the cluster's endpoint name and gateway port"}`
    : undefined;
}

function talosApiProblem(linked: boolean, isNewWorker: boolean): string {
  if (linked) {
    return 'the Talos API (TCP 50000) does not answer in the SideroLink tunnel: check the ingress firewall and the kernel log';
  }
  const trustd =
    ', which starts only after the worker has reached trustd (TCP 50001) on a control-plane machine';
  return `Quorate cannot reach the Talos API (TCP 50000)${isNewWorker ? trustd : ''}`;
}
