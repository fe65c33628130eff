/** Compares a verdict with the stored one. Each escalation is announced once, and a recovery after an alarm. */
import type { Alarm } from '../../model/alarm';
import type { StoredVerdict, Verdict } from '../../model/verdict';
import { recordDowntime } from '../../../monitoring/recorded-downtime';
import type { EventDraft } from '../../../shared/event-draft';

export const VERDICT_EVENTS = {
  'at-risk': 'ClusterAtRisk',
  unknown: 'ClusterUnreachable',
  unavailable: 'ClusterUnavailable',
  available: 'ClusterRecovered',
} as const;

export const WORKER_EVENTS = { lost: 'WorkersLost', recovered: 'WorkersRecovered' } as const;

export interface RecordedVerdict {
  readonly stored: StoredVerdict;
  readonly event?: EventDraft;
}

export function recordVerdict(
  before: StoredVerdict | undefined,
  verdict: Verdict,
  now: Date,
): RecordedVerdict {
  const { alarm: _, failingSince: _failingSince, isDown = false, ...shown } = verdict;
  const alarm = openAlarm(before?.alarm, verdict);
  const since = startOf(before, verdict, now);
  const downtime = recordDowntime(before?.downtime, { isDown, isPlanned: verdict.planned === true }, now);
  const current = { ...shown, ...(alarm && { alarm }) };
  const stored = {
    ...current,
    ...(alarm && { ...announcedBy(before), ...announcedBy(current) }),
    ...(since !== undefined && { since }),
    ...(downtime && { downtime }),
  };
  if (!isNews(before, current)) {
    return { stored };
  }
  const message = `${verdict.message} ${verdict.next}`.trim();
  const type = alarm === undefined ? 'Normal' : 'Warning';
  return { stored, event: { type, reason: VERDICT_EVENTS[alarm ?? 'available'], message } };
}

function announcedBy(verdict: StoredVerdict | undefined): Pick<StoredVerdict, 'wasDown' | 'wasOverloaded'> {
  const { wasDown, wasOverloaded, alarm, reason } = verdict ?? {};
  return {
    ...((wasDown === true || alarm === 'unavailable') && { wasDown: true }),
    ...((wasOverloaded === true || reason === 'Overloaded') && { wasOverloaded: true }),
  };
}

/** An overload is often known only after its outage was announced, and then the tenant must act. */
function isNews(before: StoredVerdict | undefined, after: StoredVerdict): boolean {
  if (before?.alarm === undefined || after.alarm === undefined) {
    return before?.alarm !== after.alarm;
  }
  const { wasDown = false, wasOverloaded = false } = announcedBy(before);
  return (after.alarm === 'unavailable' && !wasDown) || (after.reason === 'Overloaded' && !wasOverloaded);
}

const isSilent = ({ status, reason }: Verdict): boolean =>
  status === 'unavailable' || reason === 'Unconfirmed';

function startOf(before: StoredVerdict | undefined, verdict: Verdict, now: Date): string | undefined {
  // A claimed standby must not reveal when it was created.
  if (verdict.reason === 'Creating') {
    return undefined;
  }
  // Confirming an outage does not start a new one.
  const continues =
    before !== undefined && (before.status === verdict.status || (isSilent(before) && isSilent(verdict)));
  return (continues ? before.since : undefined) ?? (verdict.failingSince ?? now).toISOString();
}

/** Announces a loss of workers once, and then their recovery. A cluster that is being deleted has no count. */
export function workerEvents(before: Verdict | undefined, { workers }: Verdict): EventDraft[] {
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
