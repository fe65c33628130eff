import { displayLabel } from '../../domain/shared/display-labels';
import type { Cluster } from '../api/api-types';

/** A server of an older release sends no verdict. */
type Judged = Partial<Pick<Cluster, 'verdict'>>;

export function healthCell({ verdict }: Judged): string | null {
  if (verdict === undefined) {
    return null;
  }
  return `${displayLabel(verdict.status)}${verdict.planned && verdict.status === 'unavailable' ? ' (planned)' : ''}`;
}

export function workersCell({ verdict }: Judged): string | null {
  const workers = verdict?.workers;
  return workers === undefined ? null : `${workers.ready}/${workers.wanted}${workers.loss ? ' (lost)' : ''}`;
}

const COMMANDS = {
  restore: (name: string): string =>
    `quorate backup list --cluster ${name}, then quorate backup restore ${name} BACKUP --reason TEXT`,
  resume: (name: string): string => `quorate cluster resume ${name}`,
} as const;

export function healthLines(judged: Judged, name: string): string[] {
  const { verdict } = judged;
  if (verdict === undefined) {
    return [];
  }
  const { message, next, action, workers } = verdict;
  return [
    `Health: ${healthCell(judged)}. ${message}`,
    ...(next === '' ? [] : [`  ${next}`]),
    ...(action === null ? [] : [`  The tenant can run: ${COMMANDS[action](name)}`]),
    ...(workers
      ? [
          `Workers: ${workers.loss ? `${workers.loss.message} ${workers.loss.next}` : `${workers.ready} of ${workers.wanted} ready`}`,
        ]
      : []),
  ];
}
