import type { FleetUpgrade } from '../../api/api-types';
import type { ListShape } from '../../output/print-result';
import { relativeAge } from '../../output/relative-age';

function messageOf({ kind, message, drain }: FleetUpgrade): string {
  switch (kind) {
    case 'versions':
    case 'patch':
      return message;
    case 'config':
      return `platform config: ${message}`;
    case 'conversion':
      return `conversion to hidden nodes: ${message}`;
    case 'drain':
      return `drain of ${drain?.from} to ${drain?.to}: ${message}`;
    case 'lost-site':
      return `loss of ${drain?.from}, restoring at ${drain?.to}: ${message}`;
  }
}

export const rolloutShape = (now: number): ListShape<FleetUpgrade> => ({
  noun: 'fleet-upgrade',
  name: ({ id }) => id,
  none: 'No fleet upgrades.',
  columns: [
    { title: 'ID', cell: ({ id }) => id },
    { title: 'STATE', cell: ({ state }) => state },
    { title: 'TALOS', cell: ({ talosVersion }) => talosVersion },
    { title: 'KUBERNETES', cell: ({ kubernetesVersion }) => kubernetesVersion },
    { title: 'STARTED', cell: ({ startedAt }) => relativeAge(startedAt, now) },
    { title: 'MESSAGE', cell: messageOf },
    { title: 'REASON', cell: ({ reason }) => reason, wide: true },
    { title: 'BY', cell: ({ by }) => by, wide: true },
  ],
});
