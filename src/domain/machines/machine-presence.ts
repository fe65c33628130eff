/** Whether a machine still exists. A machine that answers is never gone, whatever its provider says. */
import type { MachinePower, PowerState } from '../providers/power';
import type { MachineHistory } from './machine-history';
import { hasOutage } from './machine-outages';

export interface Presence {
  readonly history: MachineHistory;
  /** The provider destroyed the machine at our request. */
  readonly destroyed: true | undefined;
  /** The provider's inventory no longer lists the machine. */
  readonly unlisted: true | undefined;
  /** The machine's power status; undefined if the provider has no power operations. */
  readonly power: MachinePower | undefined;
}

/** The power state that the provider reported after the machine became unreachable. */
export function confirmedPower({ history, power }: Presence): PowerState | undefined {
  const { silentSince, contradictsProvider } = history;
  const { report } = power ?? {};
  const isCurrent = silentSince !== undefined && report !== undefined && report.at >= silentSince;
  return isCurrent && (report.state !== 'absent' || contradictsProvider !== true) ? report.state : undefined;
}

/** A provider can be wrong, so its word counts only once the machine's silence is confirmed. */
export function isGone(machine: Presence): boolean {
  const { destroyed, unlisted, power, history } = machine;
  const isMissing =
    power === undefined
      ? unlisted === true && history.contradictsProvider !== true
      : confirmedPower(machine) === 'absent';
  return destroyed ?? (isMissing && hasOutage(machine, 'silence'));
}
