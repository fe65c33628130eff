import type { FleetCluster } from '../../api/fleet';
import type { Tone } from '../../ui/state';
import { displayLabel } from '../../ui/format';
import { isIncident } from '../../api/verdict';

export type Signal = FleetCluster['signals'][number];

/** Labels and severities, most urgent first. */
export const SIGNALS: Readonly<Record<Signal, { readonly label: string; readonly tone: Tone }>> = {
  inquorate: { label: 'Quorum not confirmed', tone: 'bad' },
  'no-discovery': { label: 'Discovery unreachable', tone: 'bad' },
  'not-backed-up': { label: 'Backup overdue', tone: 'bad' },
  stuck: { label: 'Stuck', tone: 'warn' },
  failing: { label: 'Reconcile failing', tone: 'warn' },
  lagging: { label: 'Workers too slow', tone: 'idle' },
  unpublished: { label: 'Outbox backlog', tone: 'idle' },
  due: { label: 'Checks and repairs waiting', tone: 'idle' },
  queued: { label: 'Creations, upgrades and deletions queued', tone: 'idle' },
  'in-pass': { label: 'Reconciling', tone: 'idle' },
};

export const SIGNAL_NAMES = Object.keys(SIGNALS) as Signal[];

/** The other signals describe the reconcile queue, and matter only when it is late. */
export const PROBLEMS = SIGNAL_NAMES.filter((name) => SIGNALS[name].tone !== 'idle');

interface Cause {
  readonly problems: readonly Signal[];
  readonly message: string;
  readonly since: string | null;
}

/** In an incident the verdict is the cause, and replaces the signals that only repeat it. */
export function causeOf({ verdict, signals, message, waitsFor, waitsSince }: FleetCluster): Cause {
  const problems = PROBLEMS.filter((name) => signals.includes(name));
  if (!isIncident(verdict)) {
    return { problems, message: message || displayLabel(waitsFor ?? ''), since: waitsSince };
  }
  return {
    problems: problems.filter((name) => name !== 'inquorate' && name !== 'stuck'),
    message: verdict.message,
    since: verdict.since,
  };
}
