/**
 * How old a machine's probe results may be before it is probed again. A changing cluster is reconciled often while most
 * machines stay the same, and probing all of them each time would dominate a large upgrade.
 */
import { evaluateMachineHealth } from '../../../machines/evaluate-machine-health';
import type { MachineView } from '../../model/cluster-snapshot';

/** A rebooting machine is probed often, because the next machine waits for it. */
const REBOOTING_MS = 50;
const MOVING_MS = 500;
const STEADY_MS = 5_000;
const SETTLED_MS = 20_000;

type Known = Pick<
  MachineView,
  'facts' | 'upgrade' | 'configChange' | 'unlisted' | 'history' | 'resetSentAt' | 'drain' | 'removal'
> & {
  readonly kubernetes?: Pick<MachineView['kubernetes'], 'sent'>;
};

interface Terms {
  readonly role: MachineView['role'];
  /** No change is in progress in the cluster. */
  readonly isSettled: boolean;
}

export function limitFactsAge(machine: Known, { role, isSettled }: Terms): number {
  // Probe a machine at once when its provider stops listing it.
  if (machine.unlisted === true && machine.history.silentSince === undefined) {
    return 0;
  }
  if (machine.upgrade !== undefined && machine.upgrade.failure === undefined) {
    return REBOOTING_MS;
  }
  // A replacement machine can still be starting while no other change is in progress in the cluster.
  if (!isSteady(machine, role)) {
    return MOVING_MS;
  }
  if (isSettled) {
    return SETTLED_MS;
  }
  // Control-plane machines are probed more often than workers, because quorum is checked before each step.
  return role === 'worker' ? STEADY_MS : MOVING_MS;
}

/** Whether the machine is healthy and was not changed recently. */
export function isSteady({ facts, ...machine }: Known, role: MachineView['role']): boolean {
  const isTouched = [
    machine.kubernetes?.sent,
    machine.resetSentAt,
    machine.drain,
    machine.removal,
    machine.configChange,
  ].some((mark) => mark !== undefined);
  return !isTouched && facts !== undefined && evaluateMachineHealth(facts, role).status === 'True';
}
