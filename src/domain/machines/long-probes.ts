/** When a probe gives a machine several times the ordinary time, because a timeout alone would mislead. */
import type { MachineFacts } from './machine-facts';

interface Probed {
  readonly facts: MachineFacts | undefined;
}

/** A machine in maintenance mode whose schematic was not read in time. A first config would drop its extensions. */
export const missedItsImage = ({ facts }: Probed): boolean =>
  facts?.contact === 'maintenance' && facts.timedOut === true && facts.schematicId === undefined;

/** A slow machine keeps its long deadline, or every other probe would call it down. */
export const needsLongDeadline = (machine: Probed): boolean =>
  machine.facts?.answeredLate === true || missedItsImage(machine);
