const FEW = 3;

/** Shortens a long list: `a, b, c and 4 more`. */
export const firstFew = (names: readonly string[]): string =>
  `${names.slice(0, FEW).join(', ')}${names.length > FEW ? ` and ${names.length - FEW} more` : ''}`;
