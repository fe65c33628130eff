/** Says what the versions of a fleet upgrade change for its clusters. */
import { counted } from '../shared/counted';
import type { Violation } from '../shared/errors';
import { compareVersions, isMinorUp, sameVersion } from '../versions/parse-version';
import type { Consequence } from '../shared/consequence';
import { groupBy, listClusterNames, withoutSkipped, type ChosenCluster } from './skipped-members';
import type { AskedVersions } from '../versions/version-verdict';

/** The platform never accepts risks on a tenant's behalf. */
export const NO_TERMS = { allowUnprotected: false } as const;

export type ClusterVersions = Required<AskedVersions>;

type Named = ClusterVersions & ChosenCluster;

const PARTS = [
  { key: 'talosVersion', product: 'Talos' },
  { key: 'kubernetesVersion', product: 'Kubernetes' },
] as const;

/** Whether one of the cluster's versions is older than its target. */
export const lacksVersions = (asked: AskedVersions, has: ClusterVersions): boolean =>
  PARTS.some(({ key }) => compareVersions(has[key], asked[key] ?? has[key]) < 0);

export const isMinorUpgrade = (asked: AskedVersions, has: ClusterVersions): boolean =>
  PARTS.some(({ key }) => isMinorUp(has[key], asked[key] ?? has[key]));

/** Counts the clusters that are upgraded by their current versions: patch upgrades, then minor upgrades. */
export function describeVersionChanges(asked: AskedVersions, all: readonly Named[]): Consequence[] {
  const chosen = withoutSkipped(all);
  const minor = chosen.filter((one) => isMinorUpgrade(asked, one));
  const patched = chosen.filter((one) => !isMinorUpgrade(asked, one));
  return [
    ...byChange(asked, patched).map(([change, clusters]) => ({
      what: `${change}: ${counted(clusters.length, 'cluster')}`,
      destructive: false,
    })),
    ...byChange(asked, minor).map(([change, clusters]) => ({
      what: `${change} is a minor upgrade, which cannot be undone: ${listClusterNames(clusters)}`,
      destructive: false,
      irreversible: true,
    })),
  ];
}

export const warnOfOpenUpgrade = (id: string): Violation => ({
  path: '',
  code: 'FLEET_UPGRADE_OPEN',
  reason: `Fleet upgrade ${id} has not ended, so this one cannot start.`,
  remedy: `Wait for it to finish, or abort it: quorate fleet upgrade abort ${id}`,
});

const byChange = (asked: AskedVersions, clusters: readonly Named[]): [string, Named[]][] =>
  groupBy(clusters, (cluster) => describeChange(asked, cluster));

/** A cluster that has the versions is included only so that it stops waiting for its window. */
export function describeChange(asked: AskedVersions, has: ClusterVersions): string {
  const changes = PARTS.flatMap(({ key, product }) => {
    const to = asked[key] ?? has[key];
    return sameVersion(has[key], to) ? [] : `${product} ${has[key]} to ${to}`;
  });
  return changes.join(' with ') || 'an earlier upgrade to these versions no longer waits for its window';
}

export interface NewMember extends ChosenCluster {
  readonly clusterId: string;
  readonly earlierVersions?: ClusterVersions;
}
