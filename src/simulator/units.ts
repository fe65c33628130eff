export const DAY_MS = 86_400_000;
export const YEAR_MS = 365 * DAY_MS;

export const MB = 1e6;
export const MIB = 1024 ** 2;
export const GIB = 1024 ** 3;
