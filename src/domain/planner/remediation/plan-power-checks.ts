/** Asks the provider for the power state of machines whose Talos and Kubernetes APIs are unreachable. */
import { POWER_REQUEST_TTL_MS } from '../../provider/power';
import type { Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { BRIEF_SILENCE_MS } from '../observe/unhealthy-machines';

/** The interval between power state checks. It is long enough not to overwrite a power operation that awaits an agent. */
const CHECK_PERIOD_MS = 2 * POWER_REQUEST_TTL_MS;

export function planPowerChecks({ machines, now }: ClusterSnapshot): Contribution {
  const steps = machines
    .filter((machine) => isDue(machine, now))
    .map(({ hostname, requestId = '' }) => step('CheckPower', hostname, 'unreachable', { requestId }));
  return { steps, waiting: [] };
}

function isDue({ power, unlisted, destroyed, history: { silentSince } }: MachineView, now: Date): boolean {
  if (power === undefined || silentSince === undefined || destroyed === true) {
    return false;
  }
  const ageMs = (at: Date | undefined): number => now.getTime() - (at?.getTime() ?? 0);
  return (
    (unlisted === true || ageMs(silentSince) >= BRIEF_SILENCE_MS) && ageMs(power.askedAt) >= CHECK_PERIOD_MS
  );
}
