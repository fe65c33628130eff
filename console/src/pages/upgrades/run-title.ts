import type { Schemas } from '../../api/client';

type Changes = Schemas['UpgradeRun']['changes'];

const PARTS = { talos: 'Talos', kubernetes: 'Kubernetes' } as const;

const upgradedParts = (changes: Changes): string[] =>
  changes.flatMap((change) => (change === 'talos' || change === 'kubernetes' ? PARTS[change] : []));

export const isUpgrade = (changes: Changes): boolean => upgradedParts(changes).length > 0;

/** Only a change of version is called an upgrade. */
export function titleOfRun(changes: Changes): string {
  if (isUpgrade(changes)) {
    return `${upgradedParts(changes).join(' and ')} upgrade`;
  }
  if (changes.includes('config')) {
    return 'Config rollout';
  }
  return changes.includes('size') ? 'Resize' : 'Rollout';
}
