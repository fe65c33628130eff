/** Chooses the machines of a set whose machine class selects by label. */

export type Labels = Readonly<Record<string, string>>;

export interface LabelledMachine {
  readonly id: string;
  readonly labels: Labels;
  readonly hostname?: string | null;
}

/**
 * A machine stays in its set when its labels change, because leaving wipes it. A shrinking set first drops the machines
 * that a user chose, then those that no longer match. The order is stable, so every reconcile drops the same machines.
 */
export function selectMachines(
  selector: Labels,
  size: number,
  members: readonly LabelledMachine[],
  free: readonly LabelledMachine[],
  chosen: readonly string[] = [],
): string[] {
  const matches = ({ labels }: LabelledMachine): boolean =>
    Object.entries(selector).every(([key, value]) => labels[key] === value);
  const others = members.filter(({ hostname }) => !chosen.includes(hostname ?? ''));
  return [
    others.filter(matches),
    others.filter((m) => !matches(m)),
    members.filter((m) => !others.includes(m)),
    free.filter(matches),
  ]
    .flatMap((group) => group.map(({ id }) => id).sort())
    .slice(0, size);
}
