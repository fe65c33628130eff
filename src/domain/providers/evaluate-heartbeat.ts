/** Health of a provider by its last heartbeat: Healthy within 30 s, Degraded to 2 min, Offline after. */
import { isFromFuture } from '../shared/clock-skew';

export const PROVIDER_HEALTH = ['Healthy', 'Degraded', 'Offline', 'NeverSeen'] as const;
export type ProviderHealth = (typeof PROVIDER_HEALTH)[number];

const HEALTHY_MS = 30_000;
const DEGRADED_MS = 120_000;

export function evaluateHeartbeat(lastHeartbeatAt: Date | null, now: Date): ProviderHealth {
  if (lastHeartbeatAt === null) {
    return 'NeverSeen';
  }
  if (isFromFuture(lastHeartbeatAt.getTime(), now.getTime())) {
    return 'Offline';
  }
  const age = now.getTime() - lastHeartbeatAt.getTime();
  return age <= HEALTHY_MS ? 'Healthy' : age <= DEGRADED_MS ? 'Degraded' : 'Offline';
}
