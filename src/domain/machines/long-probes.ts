/** When a probe gives a machine several times the ordinary time, because a timeout alone would mislead. */
import { hasMachineFault, type MachineRole } from './evaluate-machine-health';
import type { MachineFacts } from './machine-facts';
import type { Presence } from './machine-presence';

interface Probed {
  readonly facts: MachineFacts | undefined;
}

/** A machine in maintenance mode whose schematic was not read in time. A first config would drop its extensions. */
export const missedItsImage = ({ facts }: Probed): boolean =>
  facts?.contact === 'maintenance' && facts.timedOut === true && facts.schematicId === undefined;

/** A slow machine keeps its long deadline, or every other probe would call it down. */
export const needsLongDeadline = (machine: Probed): boolean =>
  machine.facts?.answeredLate === true || missedItsImage(machine);

/** Whether a machine that has worked has a fault that no timeout explains, or its provider reports one. */
export function showsTrouble(
  machine: Probed & Presence & { readonly resetSentAt: Date | undefined },
  role: MachineRole,
): boolean {
  const { facts, history, destroyed, unlisted, power, resetSentAt } = machine;
  if (history.healthyAt === undefined || (destroyed ?? resetSentAt) !== undefined) {
    return false;
  }
  const isReported = unlisted === true || ['stopped', 'absent'].includes(power?.report?.state ?? '');
  return isReported || (facts !== undefined && facts.timedOut !== true && hasMachineFault(facts, role));
}
