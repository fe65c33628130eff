/**
 * How old what is known of a machine may be before a pass looks at it again. The passes of a cluster in motion follow one
 * another closely, and most of its machines stand still meanwhile: to look at each of them each time is what the upgrade of
 * a large cluster would spend its time on.
 */
import { judgeMachineHealth } from '../machine/judge-machine-health';
import type { MachineView } from './cluster-snapshot';

/** The next machine waits for the one that reboots. */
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
  /** Nothing is under way in its cluster. */
  readonly isSettled: boolean;
}

/** In milliseconds. */
export function limitFactsAge(machine: Known, { role, isSettled }: Terms): number {
  // Its provider's word is checked against the machine at once.
  if (machine.unlisted === true && machine.history.silentSince === undefined) {
    return 0;
  }
  if (machine.upgrade !== undefined && machine.upgrade.failure === undefined) {
    return REBOOTING_MS;
  }
  // The cluster may be settled and one of its machines not: that which takes the place of a lost one.
  if (!isSteady(machine, role)) {
    return MOVING_MS;
  }
  if (isSettled) {
    return SETTLED_MS;
  }
  // The members of etcd are counted before each step.
  return role === 'worker' ? STEADY_MS : MOVING_MS;
}

/** It is well, and nothing was done to it that it may not bear. */
function isSteady({ facts, ...machine }: Known, role: MachineView['role']): boolean {
  const isTouched = [
    machine.kubernetes?.sent,
    machine.resetSentAt,
    machine.drain,
    machine.removal,
    machine.configChange,
  ].some((mark) => mark !== undefined);
  return !isTouched && facts !== undefined && judgeMachineHealth(facts, role).status === 'True';
}
