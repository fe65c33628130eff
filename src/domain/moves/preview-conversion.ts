/** What the rollout of a conversion will do to the exposed clusters. */
import type { MovedSpec } from './preview-move';
import type { Consequence } from '../shared/consequence';
import { counted } from '../shared/counted';
import { DomainError } from '../shared/errors';
import { firstFew } from '../shared/first-few';
import { listSkipReasons, withoutSkipped } from '../fleet-upgrades/skipped-members';
import type { NewMember } from '../fleet-upgrades/version-changes';

export interface ExposedCluster extends NewMember, MovedSpec {
  readonly optsOut: boolean;
}

/** Throws FLEET_UPGRADE_REFUSED if the conversion would skip every cluster. */
export function admitConversion(clusters: readonly ExposedCluster[]): void {
  if (withoutSkipped(clusters).length === 0) {
    const message = `the conversion would convert no cluster, because it ${listSkipReasons(clusters).join('; it ')}`;
    throw new DomainError('refused', 'FLEET_UPGRADE_REFUSED', message, {
      help: 'Ask the tenants to turn backups on, and then start the conversion again.',
    });
  }
}

export function describeConversion(
  clusters: readonly ExposedCluster[],
  overridesWindow: boolean,
): Consequence[] {
  const about = (some: readonly ExposedCluster[], what: string): string[] =>
    some.length === 0
      ? []
      : [`${counted(some.length, 'cluster')} ${what}: ${firstFew(some.map(({ name }) => name))}`];
  const when = overridesWindow ? 'without waiting for maintenance windows' : 'in its maintenance window';
  return [
    `hidden machines with konnectivity replace the machines of each control plane one at a time, ${when}`,
    'each control plane is backed up first, unless its backups are off',
    'the old Nodes are deleted, so pods that select control-plane Nodes no longer run',
    ...about(
      clusters.filter(({ optsOut }) => optsOut),
      'will get konnectivity although the template turns it off',
    ),
  ].map((what) => ({ what, destructive: false }));
}
