/** Reports how far a cluster is with the upgrade to its spec's versions. */
import type { Condition } from '../../../shared/condition';
import type { ConditionReason } from '../../../shared/condition-names';
import type { Change } from '../../model/change-report';
import { findCause } from '../../observe/changes/blame';
import { isStoppedByKill } from '../../observe/health/observe-controllers';
import type { VersionPart } from '../../../versions/resolve-versions';
import { areManifestsHeld } from '../cluster-state';
import { HALTS, STOPS, TALOS_STOPS, UPGRADES } from '../condition-queries';
import { isGivenUp, isHeldUpByTenant, stuckMachines, unmet, type ReportedStatus } from './reported-status';

/** The reasons of an unfinished upgrade that only the tenant can remove. */
const TENANT_WAITS: readonly ConditionReason[] = ['Locked', 'DroppedApisInUse', 'DisruptionBudget'];

/** The reasons with which the bootstrap manifests have yet to be tried. */
const MANIFEST_WAITS: readonly ConditionReason[] = ['Outdated', 'OutsideWindow', 'Paused'];

type Progress = Pick<Change, 'progress' | 'message' | 'fault'>;

export function reportUpgrade(status: ReportedStatus, part: VersionPart): Change {
  const unfinished = unmet(status, UPGRADES).filter(
    (one) => part === 'talosVersion' || !isGivenUp(status, one),
  );
  // A patch of Talos would begin a new attempt, so it waits for a tenant's own upgrade and for an abort.
  const isPlatformTalos = status.snapshot.cluster.maintenance?.platformVersions?.includes('talosVersion');
  const letsPatchPass = (one: Condition): boolean =>
    one.reason === 'Locked' ||
    (isGivenUp(status, one) && isPlatformTalos === true && one.reason !== 'Aborted');
  const [since] = unfinished.map(({ lastTransitionTime }) => lastTransitionTime).sort();
  return {
    ...(reportStop(status, part, unfinished) ?? reportProgress(status, unfinished)),
    ...(since !== undefined && { since }),
    waitsFor: awaitedActor(status, unfinished),
    isBusy: !unfinished.every(letsPatchPass),
  };
}

function reportStop(
  status: ReportedStatus,
  part: VersionPart,
  open: readonly Condition[],
): Progress | undefined {
  const stop =
    open.find(({ reason }) => HALTS.includes(reason)) ?? open.find(({ reason }) => STOPS.includes(reason));
  if (stop === undefined) {
    return undefined;
  }
  const message = status.describe(stop);
  const kind = TALOS_STOPS.includes(stop.reason) ? 'talos' : 'kubernetes';
  const failed = stuckMachines(status, HALTS);
  if (kind === 'talos' && part !== 'talosVersion') {
    return { progress: 'blocked', message };
  }
  if (stop.reason === 'Aborted' || (stop.reason === 'Withdrawn' && failed.length === 0)) {
    return { progress: stop.reason === 'Aborted' ? 'aborted' : 'withdrawn', message };
  }
  return { progress: 'failed', message, fault: { ...findCause(status.snapshot, { kind, failed }), message } };
}

function reportProgress(status: ReportedStatus, unfinished: readonly Condition[]): Progress {
  const { state, describe, conditions } = status;
  // kube-proxy and CoreDNS are the last part of an upgrade, and follow the conditions of the machines.
  const manifests = unmet(status, ['BootstrapManifestsUpToDate']).filter(
    ({ reason }) => MANIFEST_WAITS.includes(reason) && !areManifestsHeld(conditions),
  );
  const open = [...unfinished, ...manifests];
  const [next] = open;
  if (next === undefined) {
    return { progress: state === 'Ready' || state === 'Scaling' ? 'done' : 'applying', message: '' };
  }
  const isDeferred = open.some(({ reason }) => reason === 'OutsideWindow');
  return { progress: isDeferred ? 'deferred' : 'applying', message: describe(next) };
}

/**
 * Only causes that the tenant controls count. If a failing backup store parked clusters, each in turn would get the
 * versions, and all would upgrade at once when the store returns.
 */
function awaitedActor(status: ReportedStatus, unfinished: readonly Condition[]): Change['waitsFor'] {
  const { snapshot, state } = status;
  const { spec, managed } = snapshot.cluster;
  const members = status.machines.filter(({ role }) => role === 'control-plane');
  const hasOnlyWorkersLeft =
    members.length > 0 &&
    members.every(
      (m) =>
        m.ready && m.talosVersion === spec.talosVersion && m.kubernetesVersion === spec.kubernetesVersion,
    );
  const awaitsDownWorker =
    hasOnlyWorkersLeft &&
    unmet(status, ['WorkersReady']).length > 0 &&
    snapshot.machines.every(
      ({ upgrade, kubernetes }) => upgrade === undefined && kubernetes.sent === undefined,
    );
  const hasTenantWait = unfinished.some(({ reason }) => TENANT_WAITS.includes(reason));
  if (state === 'Scaling' || awaitsDownWorker || hasTenantWait || isHeldUpByTenant(status)) {
    return 'tenant';
  }
  return !managed || hasOnlyWorkersLeft || isStoppedByKill(snapshot) ? 'tenant-machines' : 'platform';
}
