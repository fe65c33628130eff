/**
 * Rolls a changed config out to a serving cluster without reboots: the control plane one machine at a time, workers as their
 * set's `updateStrategy` allows. Each machine is verified before the next begins. A set halts at the first machine that
 * rejects the config or is rolled back.
 */
import { lacksNode } from '../../machines/evaluate-machine-health';
import { joinContributions, NOTHING, waitFor, type Decision, type Contribution } from '../model/cluster-plan';
import {
  isInService,
  type ClusterSnapshot,
  type MachineSetView,
  type MachineView,
} from '../model/cluster-snapshot';
import { step, type ClusterStep } from '../model/cluster-step';
import {
  awaitsRetry,
  configAwaitsWindow,
  finalRejection,
  haltedRollouts,
  needsLiveConfig,
  workersAwaitIssuers,
} from '../observe/changes/config-status';
import { whyWorkersAwaitAgents } from '../observe/changes/await-agents';
import { awaitsTrustd } from '../observe/changes/observe-rotation';
import { awaitedWindow } from '../observe/changes/observe-window';
import { byHostname } from '../disruption/disruption-safety';
import { isMachineReady } from '../observe/health/machine-health';
import {
  isChangeInFlight,
  isUnverifiable,
  observeConfigChange,
  unreadyApiServer,
} from '../observe/changes/observe-config-change';
import { dueRollbacks } from '../observe/changes/verified-changes';
import { awaitsUpgradeConfig } from '../observe/changes/upgrade-config';
import { planRevert } from './plan-revert';
import { planVerifiedChanges } from './plan-verified-changes';
import { memberMachines, rolloutMachines } from '../observe/supply/member-machines';
import { leavingToConfigure } from '../observe/changes/leaving-configs';
import { isDeniedSecrets } from '../observe/changes/leaving-in-rotation';
import { isDepartureUnderWay } from '../../machines/departure';
import { isUpgrading } from '../observe/changes/observe-talos-versions';

/** How long an unhealthy machine keeps an unverified config before a corrected one may replace it. */
export const SUPERSEDE_AFTER_MS = 2 * 60_000;

export function planConfigRollout(snapshot: ClusterSnapshot): Decision {
  const living = memberMachines(snapshot);
  const staying = rolloutMachines(snapshot).filter((m) => !isDeniedSecrets(snapshot, m));
  const due = isInService(snapshot)
    ? [...staying, ...leavingToConfigure(snapshot)].filter((m) => needsLiveConfig(snapshot, m))
    : [];
  const outdated = due.filter((m) => !configAwaitsWindow(snapshot, m));
  const free = joinContributions([
    ...living.map((machine) => followUp(snapshot, machine)),
    awaitWindow(snapshot, due),
    ...snapshot.sets
      .filter(({ role }) => role === 'worker')
      .map((set) => planWorkers(snapshot, set, outdated)),
  ]);
  const changing = living.find((m) => m.role === 'control-plane' && isChangeInFlight(snapshot, m));
  // A missing Node or pod status does not count against a config, but the config is not verified either.
  const unverified = living.find(
    (m) =>
      m.role === 'control-plane' &&
      m.configChange !== undefined &&
      (lacksNode(m.facts) || isUnverifiable(snapshot, m)),
  );
  // No other member gets a config that is being taken back.
  const forward = dueRollbacks(snapshot).length > 0 ? outdated.filter((m) => m === changing) : outdated;
  const controlPlane = joinContributions([
    planVerifiedChanges(snapshot),
    planControlPlane(snapshot, forward, changing ?? unverified),
  ]);
  return {
    steps: controlPlane.steps.filter(({ disruptive }) => disruptive),
    followUps: [
      ...planRevert(snapshot),
      ...free.steps,
      ...controlPlane.steps.filter(({ disruptive }) => !disruptive),
    ],
    waiting: [...free.waiting, ...controlPlane.waiting],
    ...(changing && { inFlight: `${changing.hostname}: verifying the new config` }),
  };
}

function awaitWindow(snapshot: ClusterSnapshot, due: readonly MachineView[]): Contribution {
  const window = awaitedWindow(snapshot);
  return joinContributions(
    due.map((m) =>
      window && configAwaitsWindow(snapshot, m)
        ? waitFor({ on: m.hostname, cause: 'MaintenanceWindow', work: 'config', opensAt: window.opensAt })
        : NOTHING,
    ),
  );
}

function followUp(snapshot: ClusterSnapshot, machine: MachineView): Contribution {
  const verdict = observeConfigChange(snapshot, machine);
  if (verdict === undefined) {
    return awaitsRetry(snapshot, machine) && !isMachineReady(machine)
      ? waitFor({ on: machine.hostname, cause: 'ConfigRetry' })
      : NOTHING;
  }
  const { id: machineId, hostname } = machine;
  const { outcome, message, component, isFinal, curedNothing, keepsPrevious } = verdict;
  switch (outcome) {
    case 'over':
      return {
        steps: [
          step('EndConfigChange', hostname, message, {
            machineId,
            ...(curedNothing && { curedNothing }),
            ...(keepsPrevious && { keepsPrevious }),
          }),
        ],
        waiting: [],
      };
    case 'roll-back': {
      const fields = {
        machineId,
        ...(component !== undefined && { component }),
        ...(isFinal !== true && { timedOut: true as const }),
      };
      return { steps: [step('RollBackConfig', hostname, message, fields)], waiting: [] };
    }
    case 'pending':
    case 'stalled':
      return waitFor({ on: hostname, cause: 'VerifyingConfig', why: message });
  }
}

function planControlPlane(
  snapshot: ClusterSnapshot,
  all: readonly MachineView[],
  changing: MachineView | undefined,
): Contribution {
  const outdated = all.filter(({ role }) => role === 'control-plane');
  const [next] = candidates(snapshot, outdated)
    .filter((m) => changing === undefined || m === changing)
    .sort((a, b) => Number(isDisrupted(b)) - Number(isDisrupted(a)));
  const queued = outdated.filter((m) => m !== next).map((m) => waitInQueue(snapshot, m));
  if (next === undefined) {
    return joinContributions(queued);
  }
  const disruptive = !isDisrupted(next);
  const down = disruptive ? unreadyApiServer(snapshot, next) : undefined;
  const first =
    down === undefined
      ? { steps: [{ ...applyStep(next), disruptive }], waiting: [] }
      : waitFor({ on: next.hostname, cause: 'ConfigAwaitsApiServer', other: down.hostname });
  return joinContributions([first, ...queued]);
}

/** Whether the machine's API server is already down, restarting or being upgraded, so that a new config adds no disruption. */
function isDisrupted(machine: MachineView): boolean {
  const { facts, kubernetes, configChange } = machine;
  return (
    facts?.kubernetesReady !== true ||
    configChange !== undefined ||
    isUpgrading(machine) ||
    (kubernetes.sent !== undefined && kubernetes.sent.failure === undefined)
  );
}

function planWorkers(
  snapshot: ClusterSnapshot,
  set: MachineSetView,
  all: readonly MachineView[],
): Contribution {
  const outdated = all.filter((m) => m.setId === set.id);
  if (outdated.length === 0) {
    return NOTHING;
  }
  const able = workersAwaitIssuers(snapshot) ? [] : candidates(snapshot, outdated);
  const changing = memberMachines(snapshot).filter((m) => m.setId === set.id && usesSlot(snapshot, m));
  // During a machine replacement no healthy machine gets a new config: one that cuts it off cannot be rolled back.
  const isRepairing = snapshot.remediations.some((r) => r.setId === set.id && r.endedAt === undefined);
  const agents = whyWorkersAwaitAgents(snapshot);
  const isHeld = (m: MachineView): boolean => (isRepairing || agents !== undefined) && isMachineReady(m);
  const fresh = able.filter((m) => m.configChange === undefined && !isHeld(m));
  const wait = (m: MachineView): Contribution =>
    agents !== undefined && able.includes(m)
      ? waitFor({ on: m.hostname, cause: 'RotationAwaitsAgents', why: agents })
      : waitInQueue(snapshot, m);
  const next = new Set([
    ...able.filter((m) => m.configChange !== undefined),
    ...fresh.slice(0, Math.max(0, set.updateParallelism - changing.length)),
  ]);
  return joinContributions(
    outdated.map((m) => (next.has(m) ? { steps: [applyStep(m)], waiting: [] } : wait(m))),
  );
}

/** A leaving worker that went down with an unverified config is never repaired, so it gives up its place in the rollout. */
const usesSlot = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  isDepartureUnderWay(machine.departure)
    ? isChangeInFlight(snapshot, machine)
    : machine.configChange !== undefined && !awaitsTrustd(snapshot, machine);

/** Lists the machines to reconfigure, unhealthy first. In a halted set, only the machine that caused the halt is retried. */
const candidates = (snapshot: ClusterSnapshot, outdated: readonly MachineView[]): MachineView[] =>
  outdated
    .filter((m) => (haltedRollouts(snapshot).get(m.setId) ?? m) === m && maySend(snapshot, m))
    .sort((a, b) => Number(isMachineReady(a)) - Number(isMachineReady(b)) || byHostname(a, b));

/** While a machine's config change is unverified, it may only be resent, or replaced if the machine stays unhealthy or unverifiable. */
function maySend(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { configChange: change, desiredConfigHash } = machine;
  if (change === undefined) {
    return !awaitsUpgradedComponents(snapshot, machine);
  }
  const outcome = observeConfigChange(snapshot, machine)?.outcome;
  const isFailing =
    (!isMachineReady(machine) || isUnverifiable(snapshot, machine)) &&
    snapshot.now.getTime() - change.sentAt.getTime() >= SUPERSEDE_AFTER_MS;
  return (outcome === 'pending' || outcome === 'stalled') && (change.hash === desiredConfigHash || isFailing);
}

/**
 * A config can be judged only against components that work, so it waits for the outcome of the machine's Kubernetes
 * upgrade. A machine that stays unhealthy may need it as a cure, and a CA rotation never waits for a trial.
 */
function awaitsUpgradedComponents({ now, cluster }: ClusterSnapshot, machine: MachineView): boolean {
  const { sent } = machine.kubernetes;
  return (
    sent !== undefined &&
    sent.failure === undefined &&
    !awaitsUpgradeConfig(sent, machine.configAppliedAt) &&
    cluster.caRotation?.turnsLeft === undefined &&
    (isMachineReady(machine) || now.getTime() - sent.sentAt.getTime() < SUPERSEDE_AFTER_MS)
  );
}

const applyStep = ({ id: machineId, hostname }: MachineView): ClusterStep =>
  step('ApplyConfig', hostname, 'the config changed', { machineId, mode: 'live', verify: true });

function waitInQueue(snapshot: ClusterSnapshot, { hostname, setId }: MachineView): Contribution {
  const halted = haltedRollouts(snapshot).get(setId);
  return waitFor(
    halted === undefined || finalRejection(snapshot, halted) === undefined
      ? { on: hostname, cause: 'ConfigQueued' }
      : { on: hostname, cause: 'ConfigRolloutHalted', other: halted.hostname },
  );
}
