import type { Maintenance } from '../../api/api-types';
import { plain } from '../../output/plain-text';
import { printOne } from '../../output/print-result';
import type { Terminal } from '../../terminal/terminal';
import { clusterPath } from '../clusters/cluster-path';
import { openSession, type SessionFlags } from '../session';
import { maintenanceLines } from './maintenance-lines';

export interface MaintenanceFlags extends SessionFlags {
  readonly reason?: string;
}

/** Shows a cluster's maintenance, after the action if there is one. */
export async function maintenance(
  terminal: Terminal,
  name: string,
  action: 'start' | 'postpone' | 'override' | undefined,
  { reason, ...flags }: MaintenanceFlags,
): Promise<void> {
  const session = await openSession(terminal, flags);
  const path = clusterPath(session, name, '/maintenance');
  const found = await (action === undefined
    ? session.api.get<Maintenance>(path)
    : session.api.post<Maintenance>(`${path}:${action}`, { reason }));
  const shape = { noun: 'cluster', name: (one: Maintenance) => one.cluster, columns: [] };
  const isStarted = action === 'start' || action === 'override';
  await printOne(terminal, session.format, found, shape, isStarted ? startedText : maintenanceText);
}

const startedText = ({ cluster }: Maintenance): string =>
  `${plain(cluster)}: maintenance started. Follow it: quorate cluster upgrade-status ${plain(cluster)}\n`;

function maintenanceText(found: Maintenance): string {
  const version = (name: string, { version: exact, follows, supportEndsOn }: Maintenance['talos']): string =>
    [
      `${name} ${exact}`,
      follows === null ? 'pinned' : `follows v${follows}`,
      ...(supportEndsOn === null ? [] : [`support until ${supportEndsOn}`]),
    ].join(', ');
  const lines = [
    version('Talos', found.talos),
    version('Kubernetes', found.kubernetes),
    ...(found.window === null ? ['No maintenance window: the platform may act at any time.'] : []),
    ...maintenanceLines(found),
    ...found.waiting.map((message) => `Waiting: ${message}`),
    ...found.warnings.map((message) => `Warning: ${message}`),
    ...(found.planned.length + found.waiting.length === 0 ? ['Nothing is planned.'] : []),
  ];
  return lines.map((line) => `${plain(line)}\n`).join('');
}
