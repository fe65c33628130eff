import type { Maintenance } from '../../api/api-types';
import { plain } from '../../output/plain-text';
import { printText } from '../../output/print-result';
import type { Session } from '../session';

/** Shows a cluster's maintenance, after the action if there is one. */
export const maintenance =
  (action?: 'start' | 'postpone' | 'override') =>
  async (session: Session, cluster: string, { reason }: { readonly reason: string }): Promise<void> => {
    const found = await (action === undefined
      ? session.api.get('clusters/{cluster}/maintenance', { cluster })
      : session.api.post(`clusters/{cluster}/maintenance:${action}`, { cluster, body: { reason } }));
    const isStarted = action === 'start' || action === 'override';
    await printText(session, found, `cluster/${found.cluster}`, isStarted ? startedText : maintenanceText);
  };

const startedText = ({ cluster }: Maintenance): string =>
  `${plain(cluster)}: maintenance started. Follow it: quorate cluster rollout status ${plain(cluster)}\n`;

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
    ...(found.planned.length + found.waiting.length === 0 && found.renewal?.planned !== true
      ? ['Nothing is planned.']
      : []),
  ];
  return lines.map((line) => `${plain(line)}\n`).join('');
}

/** Describes a cluster's window and planned upgrades. */
export function maintenanceLines({ window, planned, renewal, override }: Maintenance): string[] {
  const now = window?.isOpen === true ? `open until ${window.closesAt}` : `next opens at ${window?.opensAt}`;
  return [
    ...(window === null
      ? []
      : [
          `Window: ${window.days.join(', ')} at ${window.start} ${window.timeZone} for ${+(window.durationSeconds / 3600).toFixed(2)}h; ${now}`,
        ]),
    ...planned.map(({ message }) => `Planned: ${message}`),
    ...(renewal ? [`Renewal: ${renewal.message}`] : []),
    ...(override === null ? [] : [`An operator overrode the window at ${override.at}: ${override.reason}`]),
  ];
}
