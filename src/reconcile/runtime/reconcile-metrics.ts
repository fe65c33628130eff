export const RECONCILE_RESULTS = [
  'settled',
  'requeued',
  'failed',
  'lagging',
  'queued',
  'fenced-out',
  'gone',
  'busy',
  'not-due',
  'missing',
] as const;
export type ReconcileResult = (typeof RECONCILE_RESULTS)[number];

/** Metrics of the reconcile runtime. Implemented in src/platform/metrics. */
export abstract class ReconcileMetrics {
  abstract reconcileEnded(kind: string, result: ReconcileResult, seconds: number): void;
  abstract stepEnded(type: string, outcome: 'done' | 'failed', seconds: number): void;
  abstract hinted(source: 'relay' | 'sweep' | 'loop', count: number): void;
  /** Time from insert to publication of the oldest change in an outbox batch. */
  abstract outboxLag(seconds: number): void;
}

/** The logger that the runtime uses. Messages are constant strings; variable data goes into `facts`. */
export abstract class ReconcileLog {
  abstract debug(facts: object, message: string): void;
  abstract info(facts: object, message: string): void;
  abstract warn(facts: object, message: string): void;
  abstract error(facts: object, message: string): void;
}
