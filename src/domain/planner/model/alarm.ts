/** The status of a verdict that webhooks are told about. */
export type Alarm = 'at-risk' | 'unknown' | 'unavailable';
