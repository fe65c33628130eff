import type { FleetCluster } from '../../api/fleet';
import type { Tone } from '../../ui/state';

export type Signal = FleetCluster['signals'][number];

/** Labels and severities, most urgent first. */
export const SIGNALS: Readonly<Record<Signal, { readonly label: string; readonly tone: Tone }>> = {
  inquorate: { label: 'Quorum lost', tone: 'bad' },
  'no-discovery': { label: 'Discovery unreachable', tone: 'bad' },
  'not-backed-up': { label: 'Backup overdue', tone: 'bad' },
  stuck: { label: 'Stuck', tone: 'warn' },
  failing: { label: 'Reconcile failing', tone: 'warn' },
  unpublished: { label: 'Outbox backlog', tone: 'idle' },
  due: { label: 'Queued', tone: 'idle' },
  'in-pass': { label: 'Reconciling', tone: 'idle' },
};

export const SIGNAL_NAMES = Object.keys(SIGNALS) as Signal[];
