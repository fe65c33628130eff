/** The status from which a cluster's change report follows, and the time limits after which a fault counts. */
import { RECONNECT_MS } from '../../../machines/machine-history';
import type { Condition } from '../../../shared/condition';
import type { ConditionType } from '../../../shared/condition-names';
import { MINUTE_MS } from '../../../shared/units';
import type { Fault } from '../../model/change-report';
import type { ClusterPlan } from '../../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import type { StoredVerdict } from '../../model/verdict';
import { findCause, hasTenantWork } from '../../observe/changes/blame';
import { isStoppedByKill } from '../../observe/health/observe-controllers';
import { STOPS } from '../condition-queries';
import { unheldMs } from '../verdict/record-holds';

export interface ReportedStatus extends Pick<ClusterPlan, 'state' | 'stuck' | 'explain' | 'machines'> {
  readonly snapshot: ClusterSnapshot;
  readonly platformConfigId: string | undefined;
  readonly conditions: readonly Condition[];
  readonly verdict: Pick<StoredVerdict, 'heldPeriods' | 'configWait'>;
  /** The message of a condition as operators may read it. */
  readonly describe: (condition: Condition) => string;
}

/** A cluster that is degraded this long has an outage. A reboot takes less. */
const DEGRADED_LIMIT_MS = 5 * MINUTE_MS;
/** A config that cuts a machine off is never rolled back. Rebooting five machines in turn takes less than this. */
const UNREADY_LIMIT_MS = 30 * MINUTE_MS;

export const unmet = ({ conditions }: ReportedStatus, types: readonly ConditionType[]): Condition[] =>
  conditions.filter(({ type, status }) => types.includes(type) && status !== 'True');

/** Whether the condition is that of a Talos upgrade without which the cluster goes on. */
export const isGivenUp = ({ snapshot }: ReportedStatus, { type, reason }: Condition): boolean =>
  snapshot.cluster.takesBackSince !== undefined && type === 'TalosUpToDate' && STOPS.includes(reason);

/** The machines that are stuck for one of these reasons. */
export const stuckMachines = (
  { snapshot, stuck }: ReportedStatus,
  reasons: readonly string[],
): MachineView[] =>
  snapshot.machines.filter((m) =>
    stuck.some((one) => one.name === m.hostname && reasons.includes(one.waitsFor)),
  );

/** Whether the tenant's restore, rotation or health check holds up every change. */
export const isHeldUpByTenant = ({ snapshot, explain }: ReportedStatus): boolean =>
  hasTenantWork(snapshot) ||
  (explain.refused.some(({ reason }) => reason === 'HealthCheckNotPassed') &&
    snapshot.cluster.healthChecks?.results.some(({ state }) => state === 'failed') === true);

/**
 * The time under a hold does not count, because a withheld step may be what the cluster needs. After an outage of
 * Quorate, nothing counts until the machines have had time to reconnect.
 */
export function hasLasted({ snapshot, verdict }: ReportedStatus, fault: Condition, limitMs: number): boolean {
  const { machines, now } = snapshot;
  const isReconnecting = machines
    .filter(({ gone }) => !gone)
    .flatMap(({ history }) => [history.resumedAt, history.linkOutageAt])
    .some((at) => at !== undefined && now.getTime() - at.getTime() < RECONNECT_MS);
  const lastedMs = unheldMs(verdict.heldPeriods ?? [], new Date(fault.lastTransitionTime), now);
  return !isReconnecting && lastedMs >= limitMs;
}

/** A fault is reported before the steps of its plan run, so one from the instant that `configWait` ended is older. */
export const followsConfig = ({ verdict: { configWait } }: ReportedStatus, fault: Condition): boolean =>
  configWait === undefined ||
  (configWait.until !== undefined && Date.parse(fault.lastTransitionTime) > Date.parse(configWait.until));

/** Undefined until the control plane has been unready for too long. */
export function findOutage(status: ReportedStatus): Fault | undefined {
  const { snapshot, state, describe } = status;
  const [unready] = unmet(status, ['Ready']);
  const limitMs = state === 'Degraded' ? DEGRADED_LIMIT_MS : UNREADY_LIMIT_MS;
  if (unready === undefined || !hasLasted(status, unready, limitMs) || isStoppedByKill(snapshot)) {
    return undefined;
  }
  return {
    ...findCause(snapshot, { kind: 'outage' }),
    message: `unhealthy since the upgrade: ${describe(unready)}`,
    ...(followsConfig(status, unready) && { followsConfig: true }),
  };
}
