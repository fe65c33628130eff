import type { Maintenance } from '../../api/api-types';
import { plain } from '../../output/plain-text';
import { printText } from '../../output/print-result';
import type { Session } from '../session';

/** Shows a cluster's maintenance, after the action if there is one. */
export const maintenance =
  (action?: 'start' | 'postpone' | 'release' | 'override') =>
  async (session: Session, cluster: string, { reason }: { readonly reason: string }): Promise<void> => {
    const found = await (action === undefined
      ? session.api.get('clusters/{cluster}/maintenance', { cluster })
      : session.api.post(`clusters/{cluster}/maintenance:${action}`, { cluster, body: { reason } }));
    const texts = {
      start: startedText,
      override: startedText,
      release: releasedText,
      postpone: maintenanceText,
    };
    await printText(
      session,
      found,
      `cluster/${found.cluster}`,
      action === undefined ? maintenanceText : texts[action],
    );
  };

const startedText = ({ cluster }: Maintenance): string =>
  `${plain(cluster)}: maintenance started. Follow it: quorate cluster rollout status ${plain(cluster)}\n`;

const releasedText = ({ cluster }: Maintenance): string =>
  `${plain(cluster)}: the failures of earlier clusters so far no longer hold it. It still waits for its window, and for earlier clusters that have not failed.\n`;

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
    ...(found.planned.length + found.holds.length + found.waiting.length === 0 &&
    found.renewal?.planned !== true
      ? ['Nothing is planned.']
      : []),
  ];
  return lines.map((line) => `${plain(line)}\n`).join('');
}

/** Describes a cluster's window and planned upgrades. */
export function maintenanceLines(found: Maintenance): string[] {
  const { window, planned, renewal, override } = found;
  const now = window?.isOpen === true ? `open until ${window.closesAt}` : `next opens at ${window?.opensAt}`;
  return [
    ...(window === null
      ? []
      : [
          `Window: ${window.days.join(', ')} at ${window.start} ${window.timeZone} for ${+(window.durationSeconds / 3600).toFixed(2)}h; ${now}`,
        ]),
    ...planned.map(({ message }) => `Planned: ${message}`),
    ...orderLines(found),
    ...(renewal ? [`Renewal: ${renewal.message}`] : []),
    ...(override === null ? [] : [`An operator overrode the window at ${override.at}: ${override.reason}`]),
  ];
}

const orderLines = ({ cluster, upgradeOrder, holds }: Maintenance): string[] => [
  ...(upgradeOrder === 'normal' && holds.length === 0 ? [] : [`Upgrade order: ${upgradeOrder}`]),
  ...holds.map(({ message }) => `Waiting: ${message}`),
  ...(holds.some(({ cause }) => cause === 'failed')
    ? [`To upgrade it anyway: quorate cluster window release ${cluster}`]
    : []),
];
