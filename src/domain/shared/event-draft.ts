/** An event for a cluster's or a provider's timeline, before it is stored. */
export interface EventDraft {
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly message: string;
}
