/** Verifies the upgrade of Kubernetes components on one machine. */
import { COMPONENT_NAMES, type KubernetesComponent } from '../../../kubernetes/components';
import {
  awaitsRestart,
  findUnreadyPod,
  instancesOf,
  isKubeletHealthy,
  runsAlone,
} from '../../../machines/component-instances';
import type { MachineFacts } from '../../../machines/machine-facts';
import { STALE_STATUSES } from '../../../machines/stale-statuses';
import { sameVersion } from '../../../versions/parse-version';
import type { MachineView } from '../../model/cluster-snapshot';
import { isMachineReady } from '../health/machine-health';
import type { SentComponent } from '../../model/stored/machine-upgrade';

type Sent = Pick<SentComponent, 'component' | 'others'>;

export const sentComponents = ({ component, others = [] }: Sent): readonly KubernetesComponent[] => [
  component,
  ...others,
];

export const sentNames = (sent: Sent): string =>
  sentComponents(sent)
    .map((component) => COMPONENT_NAMES[component])
    .join(', ');

/** Says which effect of the upgrade has not been seen yet. Undefined once all have. */
export function whyNotUpgraded(machine: MachineView, sent: SentComponent): string | undefined {
  const { facts, role } = machine;
  if (facts?.contact !== 'configured') {
    return 'the Talos API is unreachable';
  }
  return (
    (facts.podStatusesStale === true ? STALE_STATUSES : undefined) ??
    findOldVersion(facts, sent) ??
    findKubeletProblem(facts, sent) ??
    (role === 'worker' ? undefined : findPodProblem(facts, sent)) ??
    (isMachineReady(machine) ? undefined : 'the machine is not ready')
  );
}

function findOldVersion(facts: MachineFacts, sent: SentComponent): string | undefined {
  const { kubernetesVersions, staticPodSpecs } = facts;
  const isDisabled = (component: KubernetesComponent): boolean =>
    component !== 'kubelet' &&
    staticPodSpecs !== undefined &&
    !(COMPONENT_NAMES[component] in staticPodSpecs);
  const old = sentComponents(sent).find((component) => {
    const seen = kubernetesVersions?.[component];
    return !isDisabled(component) && (seen === undefined || !sameVersion(seen, sent.target));
  });
  return old && `${COMPONENT_NAMES[old]} does not run the new version`;
}

/** Talos reports the kubelet's desired version, so only a restart shows that this version runs. */
function findKubeletProblem(facts: MachineFacts, { replaces }: SentComponent): string | undefined {
  if (replaces !== undefined && facts.services?.['kubelet']?.since === replaces) {
    return 'kubelet has not restarted';
  }
  return isKubeletHealthy(facts) ? undefined : 'kubelet is not healthy';
}

/** Checks all static pods, because a new scheduler also restarts the API server, and a new kubelet may restart them all. */
function findPodProblem(facts: MachineFacts, sent: SentComponent): string | undefined {
  if (facts.staticPodSpecs === undefined) {
    return 'Talos reports no static pods';
  }
  const unready = findUnreadyPod(facts);
  if (unready !== undefined) {
    return `${unready} is not ready`;
  }
  // After a failure no restart is still to come, and a restore may have wiped the processes that the baseline names.
  const baseline = sent.failure === undefined ? sent.baseline : undefined;
  const current = instancesOf(facts);
  const restarting = Object.keys(facts.staticPodSpecs).find((name) => {
    const before = baseline?.[name];
    const after = current[name];
    return !runsAlone(facts, name) || (before && after && awaitsRestart(before, after));
  });
  if (restarting !== undefined) {
    return `${restarting} is restarting`;
  }
  return facts.kubernetesReady === true ? undefined : 'kube-apiserver does not pass /readyz';
}
