const DAY = 86_400;

/** The choices for the end of a token or a role, in seconds. */
export const LIFETIMES = [
  { label: '1 day', value: String(DAY) },
  { label: '7 days', value: String(7 * DAY) },
  { label: '30 days', value: String(30 * DAY) },
  { label: '1 year', value: String(365 * DAY) },
  { label: 'Never', value: '' },
];

export const THIRTY_DAYS = String(30 * DAY);

export const secondsOf = (choice: string): number | undefined => (choice === '' ? undefined : Number(choice));
