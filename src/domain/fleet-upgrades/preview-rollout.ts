/** The preview of an operator's rollout. */
import type { UpgradeOrder } from '../clusters/upgrade-order';
import { counted } from '../shared/counted';
import { firstFew } from '../shared/first-few';
import type { Arranged, OrderedCluster } from './preview-order';
import { splitIntoStages } from './rollout-stages';
import { withoutSkipped, type ChosenCluster, type Skip } from './skipped-members';
import { isMinorUpgrade, type ClusterVersions } from './version-changes';
import type { Consequence } from '../shared/consequence';
import type { AskedVersions } from '../versions/version-verdict';

export interface PreviewedCluster extends ClusterVersions, Arranged {
  readonly name: string;
  readonly upgradeOrder: UpgradeOrder;
  /** Null if the cluster is skipped. */
  readonly stage: number | null;
  readonly minor: boolean;
  readonly skip?: Skip;
}

export const describeStages = (stages: readonly string[], members: readonly ChosenCluster[]): Consequence[] =>
  splitIntoStages(stages, withoutSkipped(members)).map((some, index) => ({
    what: `${index === 0 ? 'first' : 'then'} ${counted(some.length, 'cluster')}: ${firstFew(some.map(({ name }) => name))}`,
    destructive: false,
  }));

type Named = OrderedCluster & Arranged & ClusterVersions;

export function listClusters(
  asked: AskedVersions,
  stages: readonly string[],
  clusters: readonly Named[],
): PreviewedCluster[] {
  const row = (
    { name, talosVersion, kubernetesVersion, skip, upgradeOrder, waitsFor }: Named,
    stage: number | null,
  ): PreviewedCluster => {
    const has = { talosVersion, kubernetesVersion };
    const minor = isMinorUpgrade(asked, has);
    return { name, ...has, stage, minor, upgradeOrder, ...(waitsFor && { waitsFor }), ...(skip && { skip }) };
  };
  return [
    ...splitIntoStages(stages, withoutSkipped(clusters)).flatMap((some, index) =>
      some.map((one) => row(one, index + 1)),
    ),
    ...clusters.filter(({ skip }) => skip !== undefined).map((one) => row(one, null)),
  ];
}
