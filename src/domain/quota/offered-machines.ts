/** Counts a tenant's machines of an offered class against its quota. */

/** One machine set's share of an offered class. */
export interface ClassHolding {
  readonly className: string;
  readonly cluster: string;
  readonly set: string;
  /** The machines that its template asks for. */
  readonly wanted: number;
  /** The machines that are requested and not destroyed yet. */
  readonly held: number;
}

/** A removed machine counts until it is destroyed, so pausing a cluster and scaling it down frees no quota. */
export const countMachines = (holdings: readonly ClassHolding[], className: string): number =>
  holdings
    .filter((holding) => holding.className === className)
    .reduce((sum, { wanted, held }) => sum + Math.max(wanted, held), 0);

/** The holdings after a sync gives one cluster these sets. */
export function withWanted(
  holdings: readonly ClassHolding[],
  cluster: string,
  sets: readonly Pick<ClassHolding, 'className' | 'set' | 'wanted'>[],
): ClassHolding[] {
  const keyOf = ({ className, set }: Pick<ClassHolding, 'className' | 'set'>): string =>
    `${className}/${set}`;
  const own = new Map(
    holdings.filter((one) => one.cluster === cluster).map((one) => [keyOf(one), { ...one, wanted: 0 }]),
  );
  for (const set of sets) {
    own.set(keyOf(set), { ...set, cluster, held: own.get(keyOf(set))?.held ?? 0 });
  }
  return [...holdings.filter((one) => one.cluster !== cluster), ...own.values()];
}
