/** The condition for Kubernetes upgrade progress. It does not affect Ready. */
import type { ConditionDraft } from '../../shared/condition';
import { counted } from '../../shared/counted';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { observeKubernetes } from '../observe/changes/observe-kubernetes';
import { sentNames } from '../observe/changes/verify-components';
import { whyDropped } from './prepare-component';
import type { ConditionReason } from '../../shared/condition-names';
import { heldReason, describeHold, kubernetesHoldOf } from '../observe/changes/upgrade-hold';
import { memberMachines } from '../observe/supply/member-machines';
import { isKubernetesLeftWaiting } from '../observe/changes/given-up';
import { whyTalosWaits } from '../observe/changes/judge-talos';

const draft = (status: 'True' | 'False', reason: ConditionReason, message: string): ConditionDraft => ({
  type: 'KubernetesUpToDate',
  status,
  reason,
  message,
});

export function kubernetesUpgradeCondition(snapshot: ClusterSnapshot): ConditionDraft {
  const { target, open, inFlight, failed, ahead } = observeKubernetes(snapshot);
  const [broken] = failed;
  if (broken?.kubernetes.sent?.failure !== undefined) {
    return draft(
      'False',
      broken.kubernetes.sent.failure,
      `${describeComponentFailure(broken)}; the upgrade is halted`,
    );
  }
  const behind = new Set([...inFlight, ...open.map(({ machine }) => machine)]);
  if (behind.size === 0) {
    return ahead.length === 0
      ? draft('True', 'AllAtVersion', `every machine runs Kubernetes ${target}`)
      : draft('False', 'VersionAhead', `${namesOf(ahead)} runs a newer Kubernetes than ${target}`);
  }
  const message = `${behind.size} of ${counted(memberMachines(snapshot).length, 'machine')} not yet on Kubernetes ${target}`;
  if (inFlight.length === 0 && open.every(({ machine }) => machine.locked)) {
    return draft('False', 'Locked', message);
  }
  const stop =
    inFlight.length === 0 && isKubernetesLeftWaiting(snapshot) ? whyTalosWaits(snapshot) : undefined;
  if (stop !== undefined) {
    return draft('False', stop.reason, `${message}: it needs the Talos upgrade, which has stopped`);
  }
  const hold = kubernetesHoldOf(snapshot);
  return hold !== undefined && inFlight.length === 0
    ? draft('False', heldReason(hold), `${message}: ${describeHold(hold)}`)
    : imagePullCondition(snapshot, open, message);
}

/** Reports a Kubernetes upgrade that waits for missing images or removed APIs in use. It continues once they are fixed. */
function imagePullCondition(
  snapshot: ClusterSnapshot,
  open: readonly { readonly machine: MachineView }[],
  message: string,
): ConditionDraft {
  const target = snapshot.cluster.spec.kubernetesVersion;
  const prepared = open
    .map(({ machine }) => machine)
    .filter(({ role, kubernetes }) => role === 'control-plane' && kubernetes.images?.version === target);
  const without = prepared.find(({ kubernetes }) => kubernetes.images?.failure !== undefined);
  if (without !== undefined) {
    return draft(
      'False',
      'ImagesMissing',
      `${without.hostname}: ${without.kubernetes.images?.failure ?? ''}`,
    );
  }
  const dropped = prepared.flatMap((machine) => whyDropped(snapshot, machine) ?? [])[0];
  return dropped === undefined
    ? draft('False', 'Upgrading', message)
    : draft('False', 'DroppedApisInUse', dropped);
}

export function describeComponentFailure({ hostname, kubernetes: { sent } }: MachineView): string {
  if (sent === undefined) {
    return hostname;
  }
  const what = sent.failure === 'ComponentRefused' ? 'config was rejected' : 'did not become ready';
  return `${hostname}: ${sentNames(sent)} ${sent.target} ${what}`;
}

const namesOf = (machines: readonly MachineView[]): string => machines.map((m) => m.hostname).join(', ');
