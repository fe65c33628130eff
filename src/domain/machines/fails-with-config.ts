import { hasCrashingComponent } from './component-runs';
import { hasFailedSinceConfig, type MachineHistory } from './machine-history';

interface Configured {
  readonly history: MachineHistory;
  readonly configAppliedAt?: Date | undefined;
}

/** Whether a component crashes, or no etcd member has been healthy with its config. */
export function failsWithConfig(machines: readonly Configured[]): boolean {
  const members = machines.filter(({ history }) => history.memberId !== undefined);
  return (
    hasCrashingComponent(...machines.map(({ history }) => history)) ||
    (members.length > 0 &&
      members.every(({ history, configAppliedAt }) => hasFailedSinceConfig(history, configAppliedAt)))
  );
}
