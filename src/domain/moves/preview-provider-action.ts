/** Says what an action on a whole provider would do to each of its control planes. */
import { countTakenOver, type MachineGroup } from '../capacity/count-room';
import type { DomainCapacity } from '../capacity/capacity-report';
import type { ClusterSpec } from '../clusters/cluster-spec';
import type { MemberCluster } from '../fleet-upgrades/fleet-member';
import { rulesOf } from '../fleet-upgrades/rollout-rules';
import { reviewTarget } from '../network/check-set-networks';
import type { VerdictStatus } from '../planner/model/verdict';
import { counted } from '../shared/counted';
import { DomainError } from '../shared/errors';
import { formatTime } from '../shared/format-time';
import { MINUTE_MS } from '../shared/units';
import { resourcesOf } from '../sizes/size-tiers';
import { CONSENT_MS, NOT_RESTORED } from '../fleet-upgrades/evaluate-lost-member';
import type { Skip } from '../fleet-upgrades/skipped-members';
import { skipWithoutBackups } from './preview-move';
import type { ProviderDrain } from '../fleet-upgrades/provider-drain';

export const FORESEEN_OUTCOMES = ['move', 'restore', 'restore-if-down', 'wait', 'skip', 'stay'] as const;

export interface Foreseen {
  readonly outcome: (typeof FORESEEN_OUTCOMES)[number];
  readonly message: string;
  /** The part of the message that its outcome does not imply. */
  readonly details: string;
}

export interface PlacedCluster {
  readonly id: string;
  /** As `TENANT/CLUSTER`. */
  readonly name: string;
  readonly spec: ClusterSpec;
  readonly verdict: VerdictStatus;
  /** When its newest verified backup was taken. */
  readonly newestBackupAt: Date | null;
  /** Its control-plane machines by the name of their provider. */
  readonly machines: Readonly<Record<string, number>>;
  readonly member: MemberCluster;
}

/** The providers of a drain or a loss, and some machines of the target, which tell its network. */
export interface Handover extends ProviderDrain {
  readonly targetMachines: Parameters<typeof reviewTarget>[2];
}

export interface TargetRoom {
  /** Null if the target has no current report. */
  readonly fits: boolean | null;
  readonly message: string;
}

/** Returns the warnings of the checks that each cluster passes when its turn comes, or the reason for their refusal. */
function tryChecks(check: () => readonly { readonly what: string }[]): { notes: string[]; refusal?: string } {
  try {
    return { notes: check().map(({ what }) => what) };
  } catch (error) {
    if (error instanceof DomainError) {
      return { notes: [], refusal: error.message };
    }
    throw error;
  }
}

/** Undefined if the drain can move the cluster. */
export function whyDrainSkips(spec: ClusterSpec, { to, targetMachines }: Handover): Skip | undefined {
  const { refusal } = tryChecks(() => reviewTarget(spec, to, targetMachines));
  return (
    skipWithoutBackups(spec) ?? (refusal === undefined ? undefined : { cause: 'Refused', message: refusal })
  );
}

export function previewDrainOf(
  { spec, member }: PlacedCluster,
  handover: Handover,
  overridesWindow: boolean,
  now: Date,
): Foreseen {
  const { from, to, targetMachines } = handover;
  const skip = whyDrainSkips(spec, handover);
  if (skip !== undefined) {
    return { outcome: 'skip', message: `not moved: ${skip.message}`, details: skip.message };
  }
  const notes = reviewTarget(spec, to, targetMachines).map(({ what }) => what);
  const rules = rulesOf({ kind: 'drain', drain: { from, to }, overridesWindow });
  const wait = rules.whyWaits(member, now);
  if (wait !== undefined) {
    const details = [wait, ...notes].join('; ');
    return { outcome: 'wait', message: `not moved yet: ${details}`, details };
  }
  const start = rules.earliestStart(member.timing, now);
  const when = start > now ? [`not before ${formatTime(start)}`] : [];
  return {
    outcome: 'move',
    message: [[`moves to ${to} while it serves`, ...when].join(', '), ...notes].join('; '),
    details: [...when, ...notes].join('; '),
  };
}

/** @param isDown says that probes have confirmed the outage of its API and its etcd, which a restore requires. */
export function previewLossOf(
  cluster: PlacedCluster,
  { to, targetMachines }: Handover,
  isDown: boolean,
): Foreseen {
  const { spec, member, verdict, newestBackupAt } = cluster;
  if (member.isRestoring) {
    const message = `its restore goes on, with machines of ${to}`;
    return { outcome: 'restore', message, details: message };
  }
  const { notes, refusal } = tryChecks(() => reviewTarget(spec, to, targetMachines));
  if (refusal !== undefined || newestBackupAt === null) {
    const details = refusal ?? 'the cluster has no verified backup';
    return { outcome: 'skip', message: `${NOT_RESTORED}: ${details}`, details };
  }
  const loss = `loses its changes since ${formatTime(newestBackupAt)}`;
  const soon = `within ${CONSENT_MS / MINUTE_MS} minutes`;
  const foresee = (outcome: Foreseen['outcome'], message: string): Foreseen => ({
    outcome,
    message: [message, ...notes].join('; '),
    details: (outcome === 'wait' ? [message, ...notes] : notes).join('; '),
  });
  if (member.held !== undefined) {
    return foresee('wait', `${NOT_RESTORED} unless its hold ends ${soon}: ${member.held}`);
  }
  if (isDown) {
    return foresee('restore', `is restored at ${to}, and ${loss}`);
  }
  return !isServing(verdict)
    ? foresee(
        'restore-if-down',
        `is restored only if its API and etcd are confirmed to be down ${soon}, and then ${loss}`,
      )
    : foresee(
        'restore-if-down',
        `still serves, and is restored only if it goes down ${soon}; it then ${loss}`,
      );
}

export const isServing = (verdict: VerdictStatus): boolean =>
  verdict === 'available' || verdict === 'at-risk';

export const previewWithdrawalOf = ({ member }: PlacedCluster, { from, to }: ProviderDrain): Foreseen =>
  member.isRestoring
    ? { outcome: 'restore', message: `its restore at ${to} goes on`, details: 'its restore goes on' }
    : { outcome: 'stay', message: `stays at ${from}, and is no longer restored`, details: '' };

/** A provider refuses what does not fit, and its clusters then wait. Quorate itself refuses nothing for lack of room. */
export function previewRoom(
  to: string,
  domains: readonly DomainCapacity[] | undefined,
  arriving: readonly PlacedCluster[],
): TargetRoom {
  if (domains === undefined) {
    return { fits: null, message: `${to} reports no capacity, so its room is not known` };
  }
  const groups = arriving.flatMap(({ spec: { controlPlane }, machines }): MachineGroup[] => {
    const size = controlPlane.source.kind === 'managed' ? resourcesOf(controlPlane.source) : undefined;
    const arrived = Object.hasOwn(machines, to) ? machines[to] : undefined;
    return size === undefined
      ? []
      : [{ shape: size.shape, machines: Math.max(0, size.machines - (arrived ?? 0)) }];
  });
  const fitted = countTakenOver(domains, groups);
  const all = counted(groups.length, 'control plane');
  return fitted === groups.length
    ? { fits: true, message: `${to} has room for ${all}` }
    : { fits: false, message: `${to} has room for only ${fitted} of ${all}` };
}
