/** Compares a verdict with the stored one. Each alarm is announced once, and a recovery only after an alarm. */
import type { Alarm, StoredVerdict, Verdict } from '../../model/verdict';

export const VERDICT_EVENTS = {
  'at-risk': 'ClusterAtRisk',
  unknown: 'ClusterUnreachable',
  unavailable: 'ClusterUnavailable',
  available: 'ClusterRecovered',
} as const;

export const WORKER_EVENTS = { lost: 'WorkersLost', recovered: 'WorkersRecovered' } as const;

export interface RecordedVerdict {
  readonly stored: StoredVerdict;
  readonly event?: { readonly type: 'Normal' | 'Warning'; readonly reason: string; readonly message: string };
}

export function recordVerdict(
  before: StoredVerdict | undefined,
  verdict: Verdict,
  now: Date,
): RecordedVerdict {
  const { alarm: _, ...shown } = verdict;
  const alarm = openAlarm(before?.alarm, verdict);
  // A claimed standby must not reveal when it was created.
  const since =
    verdict.reason === 'Creating'
      ? undefined
      : ((before?.status === verdict.status ? before.since : undefined) ?? now.toISOString());
  const stored = { ...shown, ...(alarm && { alarm }), ...(since !== undefined && { since }) };
  if (alarm === before?.alarm) {
    return { stored };
  }
  const message = `${verdict.message} ${verdict.next}`.trim();
  const type = alarm === undefined ? 'Normal' : 'Warning';
  return { stored, event: { type, reason: VERDICT_EVENTS[alarm ?? 'available'], message } };
}

/** Announces a loss of workers once, and then their recovery. A cluster that is being deleted has no count. */
export function workerEvents(
  before: Verdict | undefined,
  { workers }: Verdict,
): NonNullable<RecordedVerdict['event']>[] {
  if (workers === undefined || (workers.loss === undefined) === (before?.workers?.loss === undefined)) {
    return [];
  }
  const { loss, ready, wanted } = workers;
  return loss === undefined
    ? [
        {
          type: 'Normal',
          reason: WORKER_EVENTS.recovered,
          message: `${ready} of ${wanted} workers are ready.`,
        },
      ]
    : [{ type: 'Warning', reason: WORKER_EVENTS.lost, message: `${loss.message} ${loss.next}` }];
}

function openAlarm(open: Alarm | undefined, { status, alarm }: Verdict): Alarm | undefined {
  if (status === 'available') {
    return undefined;
  }
  // Doubt about an outage that was confirmed is no news.
  return alarm === 'unknown' && open === 'unavailable' ? open : (alarm ?? open);
}
