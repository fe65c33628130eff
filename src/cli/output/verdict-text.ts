import { displayLabel } from '../../domain/shared/display-labels';
import type { Cluster } from '../api/api-types';
import { relativeAge } from './relative-age';

/** An explanation has no `state`. */
type Judged = Pick<Cluster, 'verdict'> & Partial<Pick<Cluster, 'state'>>;

/** Undefined for a cluster that is being created or deleted, whose state says more. */
export function verdictOf({ verdict, state }: Judged): Cluster['verdict'] | undefined {
  const isOutOfService =
    state === 'Deleting' || ['Creating', 'Deleting', 'NotProbed'].includes(verdict.reason);
  return isOutOfService && state !== undefined ? undefined : verdict;
}

/** The verdict, unless the cluster is available or has none. */
export function incidentOf(judged: Judged): Cluster['verdict'] | undefined {
  const verdict = verdictOf(judged);
  return verdict?.status === 'available' ? undefined : verdict;
}

export function healthCell(judged: Judged): string | null {
  const verdict = verdictOf(judged);
  if (verdict === undefined) {
    return judged.state ?? null;
  }
  return `${displayLabel(verdict.status)}${verdict.planned && verdict.status === 'unavailable' ? ' (planned)' : ''}`;
}

export function workersCell({ verdict }: Judged): string | null {
  const { workers } = verdict;
  return workers === undefined ? null : `${workers.ready}/${workers.wanted}${workers.loss ? ' (lost)' : ''}`;
}

const COMMANDS = {
  restore: (name: string): string =>
    `quorate backup list --cluster ${name}, then quorate backup restore ${name} BACKUP --reason TEXT`,
  resume: (name: string): string => `quorate cluster resume ${name}`,
} as const;

/** The verdict and its advice, with which every view of one cluster begins. */
export function healthLines(judged: Judged, name: string, now: number): string[] {
  const verdict = verdictOf(judged);
  if (verdict === undefined) {
    return judged.state === undefined ? [] : [`${name}: ${judged.state}`];
  }
  const { status, since, message, next, action, workers } = verdict;
  const lasted = status === 'available' || !since ? '' : ` for ${relativeAge(since, now)}`;
  return [
    `${name}: ${healthCell(judged)}${lasted}. ${message}`,
    ...(next === '' ? [] : [`  ${next}`]),
    ...(action === null ? [] : [`  The tenant can run: ${COMMANDS[action](name)}`]),
    ...(workers
      ? [
          `Workers: ${workers.loss ? `${workers.loss.message} ${workers.loss.next}` : `${workers.ready} of ${workers.wanted} ready`}`,
        ]
      : []),
  ];
}
