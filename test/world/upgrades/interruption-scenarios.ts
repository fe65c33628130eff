/** One scenario for each way to interrupt an upgrade between the installer and the reboot. */
import type { NamedScenario } from '../scenario';
import { INTERRUPTION_NAMES } from './interrupt-upgrade';

export const INTERRUPTED_UPGRADE_SCENARIOS: readonly NamedScenario[] = INTERRUPTION_NAMES.map(
  (name, index) => ({
    name: `After a machine's installer, ${name}`,
    scenario: {
      seed: index + 1,
      lagMs: 5_000,
      clusters: [{ size: 'm', workers: 0, talosVersion: '1.13.7' }],
      incidents: [{ at: 360_000, kind: 'interruptUpgrade', luck: (index + 0.5) / INTERRUPTION_NAMES.length }],
      isUnattended: true,
    },
  }),
);
