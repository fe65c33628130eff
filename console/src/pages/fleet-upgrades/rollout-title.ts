import type { FleetUpgrade } from '../../api/fleet-upgrades';

type Target = Pick<FleetUpgrade, 'talosVersion' | 'kubernetesVersion' | 'drain' | 'kind'>;

/** Names what a fleet upgrade rolls out, such as `Talos 1.13.9, Kubernetes 1.36.4`. */
export function rolloutTitle({ kind, talosVersion, kubernetesVersion, drain }: Target): string {
  switch (kind) {
    case 'versions':
    case 'patch':
      return [talosVersion && `Talos ${talosVersion}`, kubernetesVersion && `Kubernetes ${kubernetesVersion}`]
        .filter(Boolean)
        .join(', ');
    case 'config':
      return 'Config rollout';
    case 'conversion':
      return 'Conversion to hidden nodes';
    case 'drain':
      return `Drain of ${drain?.from} to ${drain?.to}`;
    case 'lost-site':
      return `Loss of ${drain?.from}, restoring at ${drain?.to}`;
  }
}

export const providerRolloutPath = (provider: string, id: string): string =>
  `/platform/providers/${provider}/rollouts/${id}`;

/** Drains and losses belong to their provider, and the other kinds to Upgrades. */
export const rolloutPath = ({ id, drain }: Pick<FleetUpgrade, 'id' | 'drain'>): string =>
  drain === null ? `/platform/upgrades/${id}` : providerRolloutPath(drain.from, id);
