import { z } from 'zod';
import { UNKNOWN_VERSION, type RunningVersions } from '../../domain/versions/running-versions';
import { Count, TenantParams } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import type { ClusterGroup } from './cluster-rows';

const Share = z.strictObject({ value: z.string(), count: Count });
const TargetShares = z
  .array(Share)
  .describe("By the template's version, which the machines may not run yet.");
const RunningShares = z
  .array(Share)
  .describe(
    'A cluster counts for each version that its machines run, or as `unknown` if none has reported one.',
  );
export const ClusterSummaryView = z
  .strictObject({
    total: Count,
    states: z.array(Share),
    verdicts: z.array(Share),
    talosVersions: TargetShares,
    kubernetesVersions: TargetShares,
    runningTalosVersions: RunningShares,
    runningKubernetesVersions: RunningShares,
  })
  .meta({ id: 'ClusterSummary' });

export function presentClusterSummary(groups: readonly ClusterGroup[]): z.output<typeof ClusterSummaryView> {
  const by = (valuesOf: (group: ClusterGroup) => readonly string[]): z.output<typeof Share>[] => {
    const counts = new Map<string, number>();
    for (const group of groups) {
      for (const value of valuesOf(group)) {
        counts.set(value, (counts.get(value) ?? 0) + group.count);
      }
    }
    return [...counts].map(([value, count]) => ({ value, count })).sort((a, b) => b.count - a.count);
  };
  const running = ({ runningVersions }: ClusterGroup, part: keyof RunningVersions): readonly string[] =>
    runningVersions === null || runningVersions[part].length === 0
      ? [UNKNOWN_VERSION]
      : runningVersions[part];
  return {
    total: groups.reduce((sum, { count }) => sum + count, 0),
    states: by(({ state }) => [state]),
    verdicts: by(({ verdict }) => [verdict]),
    talosVersions: by(({ talosVersion }) => [talosVersion]),
    kubernetesVersions: by(({ kubernetesVersion }) => [kubernetesVersion]),
    runningTalosVersions: by((group) => running(group, 'talos')),
    runningKubernetesVersions: by((group) => running(group, 'kubernetes')),
  };
}

export const summarizeClusters = declareRoute({
  id: 'summarizeClusters',
  method: 'GET',
  path: 'tenants/{tenant}/clusters:summary',
  tag: 'Clusters',
  summary: 'Counts clusters by filter value',
  access: { resource: 'cluster', verb: 'list' },
  params: TenantParams,
  response: ClusterSummaryView,
});
