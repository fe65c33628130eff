/** The latest of the given times. */
export const latestOf = (first: Date, ...others: readonly (Date | undefined)[]): Date =>
  others.reduce<Date>((latest, one) => (one !== undefined && one > latest ? one : latest), first);
