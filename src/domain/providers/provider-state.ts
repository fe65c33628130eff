/** The one word that leads every view of a provider. What an operator has decided comes before its health. */
import type { ProviderHealth } from './evaluate-heartbeat';

export const PROVIDER_STATES = ['Lost', 'Draining', 'Offline', 'Degraded', 'Waiting', 'Healthy'] as const;
export type ProviderState = (typeof PROVIDER_STATES)[number];

interface ProviderFacts {
  readonly health: ProviderHealth;
  readonly isLost: boolean;
  readonly isDraining: boolean;
}

export function providerState({ health, isLost, isDraining }: ProviderFacts): ProviderState {
  if (isLost || isDraining) {
    return isLost ? 'Lost' : 'Draining';
  }
  return health === 'NeverSeen' ? 'Waiting' : health;
}

/** Whether a move or a restore to a provider of the platform could work now. */
export const takesControlPlanes = (state: ProviderState, offeredClasses: readonly string[]): boolean =>
  offeredClasses.length === 0 && (state === 'Healthy' || state === 'Degraded');
