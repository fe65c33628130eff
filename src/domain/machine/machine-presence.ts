/** Whether a machine still exists. A machine that answers is never gone, whatever its provider says. */
import type { MachinePower, PowerState } from '../provider/power';
import type { MachineHistory } from './machine-history';

export interface Presence {
  readonly history: MachineHistory;
  /** Its provider has destroyed it at our request. */
  readonly destroyed?: true;
  /** Its provider's inventory has stopped listing it. */
  readonly unlisted?: true;
  /** Absent when its provider cannot be asked about single machines. */
  readonly power?: MachinePower;
}

/** What the provider has reported about this machine since both of its APIs stopped answering. */
export function confirmedPower({ history: { silentSince }, power }: Presence): PowerState | undefined {
  const { report } = power ?? {};
  return silentSince !== undefined && report !== undefined && report.at >= silentSince
    ? report.state
    : undefined;
}

export function isGone(machine: Presence): boolean {
  const { destroyed, unlisted, power, history } = machine;
  return (
    destroyed ??
    (power === undefined
      ? unlisted === true && history.silentSince !== undefined
      : confirmedPower(machine) === 'absent')
  );
}
