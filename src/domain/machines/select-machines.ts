/** Chooses the machines of a set whose machine class selects by label. */

export type Labels = Readonly<Record<string, string>>;

export interface LabelledMachine {
  readonly id: string;
  readonly labels: Labels;
  readonly hostname?: string | null;
  /** Set once its wipe has been ordered. */
  readonly resetAttempts?: unknown;
  /** A user has protected or locked it. */
  readonly isProtected?: boolean;
}

/** Splits a group into the machines that pass the test, and the others. */
const splitBy =
  (test: (machine: LabelledMachine) => boolean) =>
  (group: readonly LabelledMachine[]): LabelledMachine[][] => [
    group.filter(test),
    group.filter((machine) => !test(machine)),
  ];

/**
 * A machine stays in its set when its labels change, because leaving wipes it. A shrinking set first drops the machines
 * that a user chose or that are being wiped, then those that no longer match. The `holders` of claimed local volumes
 * follow, and protected machines go last. The order is stable, so every reconcile drops the same machines.
 */
export function selectMachines(
  selector: Labels,
  size: number,
  members: readonly LabelledMachine[],
  free: readonly LabelledMachine[],
  chosen: readonly string[] = [],
  holders: readonly string[] = [],
): string[] {
  const matches = ({ labels }: LabelledMachine): boolean =>
    Object.entries(selector).every(([key, value]) => labels[key] === value);
  const isDropped = ({ hostname, resetAttempts }: LabelledMachine): boolean =>
    chosen.includes(hostname ?? '') || Boolean(resetAttempts);
  const candidates = members.filter((m) => !isDropped(m));
  const groups = [candidates]
    .flatMap(splitBy(({ isProtected }) => isProtected === true))
    .flatMap(splitBy(({ hostname }) => holders.includes(hostname ?? '')))
    .flatMap(splitBy(matches));
  return [...groups, members.filter(isDropped), free.filter(matches)]
    .flatMap((group) => group.map(({ id }) => id).sort())
    .slice(0, size);
}
