/** What the rollout of a conversion will do to the exposed clusters. */
import type { MovedSpec } from './preview-move';
import type { Consequence } from '../shared/consequence';
import { counted } from '../shared/counted';
import { firstFew } from '../shared/first-few';
import type { NewMember } from '../fleet-upgrades/version-changes';

export interface ExposedCluster extends NewMember, MovedSpec {
  readonly optsOut: boolean;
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
