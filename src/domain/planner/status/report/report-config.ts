/** Reports how far a cluster is with its platform config. */
import type { Condition } from '../../../shared/condition';
import { MINUTE_MS } from '../../../shared/units';
import { CONFIG_HALTS } from '../../config/config-conditions';
import type { Change, ChangeReport, Fault } from '../../model/change-report';
import { findCause } from '../../observe/changes/blame';
import { isOutOfSpace } from '../../observe/etcd/observe-etcd-space';
import { hasKills } from '../../observe/health/observe-controllers';
import { isManaged } from '../../observe/supply/is-run-by-platform';
import { DEFERRALS, UPGRADES } from '../condition-queries';
import {
  findOutage,
  followsConfig,
  hasLasted,
  isGivenUp,
  isHeldUpByTenant,
  stuckMachines,
  unmet,
  type ReportedStatus,
} from './reported-status';

/** An agent that pulls its images and starts takes less than this. */
const AGENT_LIMIT_MS = 10 * MINUTE_MS;

const SERVER_KILLED = 'agents are disconnected, because a konnectivity server was killed for lack of memory';

type Progress = Pick<Change, 'progress' | 'message' | 'fault'>;

const isHeldByTenant = ({ reason }: Condition): boolean =>
  reason === 'Locked' || reason === 'WebhookCanBlock';

export function reportConfig(status: ReportedStatus): Change {
  const { snapshot } = status;
  const { restore, caRotation } = snapshot.cluster;
  const pending = unmet(status, [...UPGRADES, 'ConfigUpToDate', 'KonnectivityUpToDate']).filter(
    (one) => one.status === 'False' && !isGivenUp(status, one),
  );
  const deferred = pending.find(({ reason }) => DEFERRALS.includes(reason));
  const progress: Progress = deferred
    ? { progress: 'deferred', message: status.describe(deferred) }
    : (reportFailure(status, pending) ?? reportAgents(status) ?? reportProgress(status, pending));
  return {
    ...progress,
    waitsFor: isHeldUpByTenant(status) || pending.some(isHeldByTenant) ? 'tenant' : 'platform',
    // A cluster that is not Ready may need a config to recover, and so may agents that have not restarted.
    isBusy:
      (restore ?? caRotation) !== undefined ||
      isOutOfSpace(snapshot) ||
      pending.some((one) => !isHeldByTenant(one) && one.type !== 'KonnectivityUpToDate'),
  };
}

/** A halt that only the tenant can have caused does not hide an outage that the config may have. */
function reportFailure(status: ReportedStatus, pending: readonly Condition[]): Progress | undefined {
  const halt = pending.find(({ type, reason }) => type === 'ConfigUpToDate' && CONFIG_HALTS.includes(reason));
  const outage = findOutage(status);
  const faults = [...(halt ? [faultOfHalt(status, halt)] : []), ...(outage?.followsConfig ? [outage] : [])];
  const fault = faults.find(({ blame }) => blame !== 'tenant') ?? faults[0];
  return fault && { progress: 'failed', message: fault.message, fault };
}

function faultOfHalt(status: ReportedStatus, halt: Condition): Fault {
  const { snapshot } = status;
  const failed = stuckMachines(status, ['ConfigRejected', 'InstallFailed']);
  const symptom = halt.reason === 'ConfigRolledBack' ? 'RolledBack' : 'ConfigRejected';
  return {
    ...findCause(snapshot, { kind: 'config', failed, symptom }),
    message: status.describe(halt),
    ...(failed.every((machine) => isManaged(snapshot, machine)) && { error: halt.message }),
  };
}

/**
 * A config can restart konnectivity's agents, so one that was lost since then must connect again. Anyone can get a
 * server killed, so that fails no cluster: its previous config may have no memory limit.
 */
function reportAgents(status: ReportedStatus): Progress | undefined {
  const [lost] = unmet(status, ['KonnectivityReady']);
  if (lost?.status !== 'False' || !followsConfig(status, lost)) {
    return undefined;
  }
  if (hasKills(status.snapshot)) {
    return { progress: 'applying', message: SERVER_KILLED };
  }
  const message = status.describe(lost);
  const fault = { ...findCause(status.snapshot, { kind: 'agents' }), message };
  return hasLasted(status, lost, AGENT_LIMIT_MS)
    ? { progress: 'failed', message, fault }
    : { progress: 'applying', message };
}

/** Whether `AGENT_LIMIT_MS` is running. The probes of an idle cluster would miss its end, so the cluster is not idle. */
export const awaitsAgents = (conditions: readonly Condition[], report: ChangeReport | undefined): boolean =>
  report?.config.progress === 'applying' &&
  conditions.some(({ type, status }) => type === 'KonnectivityReady' && status === 'False');

/** While no machine answers, `ConfigUpToDate` is unknown, and the config is not done. */
function reportProgress(status: ReportedStatus, pending: readonly Condition[]): Progress {
  const [next] = [...pending, ...unmet(status, ['ConfigUpToDate'])];
  const isUnready = unmet(status, ['Ready']).some((one) => followsConfig(status, one));
  return {
    progress: next === undefined && !isUnready ? 'done' : 'applying',
    message: next === undefined ? '' : status.describe(next),
  };
}
