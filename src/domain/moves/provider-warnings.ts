/** The warnings in the preview of an action on a provider. */
import type { ProviderHealth } from '../providers/evaluate-heartbeat';
import { counted } from '../shared/counted';
import { isServing, type PlacedCluster } from './preview-provider-action';

export const hasAgent = (health: ProviderHealth): boolean => health === 'Healthy' || health === 'Degraded';

export const warnOfTarget = (name: string, health: ProviderHealth): string[] =>
  hasAgent(health) ? [] : [`No agent of ${name} answers, so it creates no machine now.`];

/** Names the signs that a site is not lost. */
export function warnOfLoss(
  name: string,
  health: ProviderHealth,
  clusters: readonly PlacedCluster[],
): string[] {
  const serving = clusters.filter(({ verdict }) => isServing(verdict)).length;
  const stillServe = counted(serving, 'cluster still serves', 'clusters still serve');
  return [
    ...(hasAgent(health) ? [`The agent of ${name} still answers, so the site may not be lost.`] : []),
    ...(serving > 0 ? [`${stillServe}. A move would keep all data.`] : []),
  ];
}
