/** Searches for a scenario that detects a mutant. */
import { inspect, isDeepStrictEqual } from 'node:util';
import { drawScenarios } from './draw-scenarios';
import type { IncidentKind } from './incidents';
import { withGuardedMutant, withMutant, type Mutant } from './mutants';
import { FAILING_UPGRADE } from './outcomes/outcome-scenarios';
import { REGRESSION_SCENARIOS } from './regression-scenarios';
import type { Result } from './report';
import { BAD_CONFIG, BLOCKED_NODES } from './rollouts/rollout-scenarios';
import { Simulation, type NamedScenario, type Scenario } from './scenario';
import { expiryAfter } from './expiry/expiry-scenarios';

/** Mutants that show that a particular invariant can fail. Any invariant may catch the others. */
export const CAUGHT_BY: Partial<Record<Mutant, string>> = {
  requestedRebootUnchecked: 'keepsQuorum',
  requestedPowerCycleUnchecked: 'keepsQuorum',
  powerCycleNeverWithdrawn: 'keepsQuorum',
  unwipedJoinerDestroyed: 'keepsQuorum',
  hungApiIsLoss: 'keepsAcknowledgedWrites',
  inventoryIsProof: 'isNotDownWhileServing',
  oneProbeIsSilence: 'actsOnlyOnLastingFaults',
  slowApiIsDown: 'keepsServingMachine',
  missingNodeIsFault: 'ignoresTenantSignals',
  silenceSkipsFinalBackup: 'backsUpBeforeDeletion',
  repairInterruptsBackup: 'waitsForRunningBackup',
  successorNeedNotServe: 'keepsLastApiServer',
  voterLeavesFirst: 'keepsVoterUntilReplaced',
  oldMachineLeavesAtOnce: 'keepsWorkingMachines',
  windowIgnored: 'keepsToWindow',
  staffRestoreNeverWithdrawn: 'staffRestoresOnlyWhatIsDown',
  rollAwaitsNothing: 'rollKeepsWorkers',
  rollOverridesBudgets: 'rollKeepsWorkers',
  everyDrainTimesOut: 'budgetsHoldWorkers',
  dataDisksLeaveTogether: 'dataDisksLeaveInTurn',
  wipeUnannounced: 'announcesWipes',
  removalNeverWithdrawn: 'keepsWantedWorker',
  protectionNeverRefused: 'keepsWantedWorker',
  outageReleasesData: 'keepsHeldData',
  localVolumesNotKept: 'keepsClaimedVolumes',
  budgetsIgnored: 'keepsToBudgets',
  overrideOutlivesOutage: 'keepsQuorum',
  busyMachineScaledDown: 'scalesDownSafely',
  removalOnlyLowersTarget: 'leavesRemovalsToAutoscaler',
  anyEtcdIsRestored: 'reportsRestoresTruly',
  oldKeyDroppedAtOnce: 'acceptsRecentTokens',
  keysNeverOverlap: 'serversAcceptEachOther',
  restoreAlwaysAdvised: 'advisesNoRestoreWhileServing',
  expiryIgnoresHolds: 'expiresRightly',
  expiryWithoutBackup: 'expiresRightly',
  expiryTrustsClock: 'expiresRightly',
  changeAlwaysBlamed: 'oneTenantHaltsNobody',
  tenantAlwaysBlamed: 'haltsInFirstStage',
};

/** How many random scenarios are tried, besides the regression scenarios. */
const MAX_MUTANT_RUNS = 60;

/** The incident, seed or scenario that is known to expose a mutant. It only saves time: the other scenarios are tried after it. */
const TRY_FIRST: Partial<Record<Mutant, IncidentKind | number | Scenario>> = {
  oldMachineLeavesAtOnce: FAILING_UPGRADE.scenario,
  changeAlwaysBlamed: BLOCKED_NODES.scenario,
  tenantAlwaysBlamed: BAD_CONFIG.scenario,
  expiryIgnoresHolds: expiryAfter('longPause'),
  expiryWithoutBackup: expiryAfter('nothing'),
  expiryTrustsClock: expiryAfter('clockForward'),
  requestedRebootUnchecked: 'repairAfterFault',
  requestedPowerCycleUnchecked: 'repairAfterFault',
  powerCycleNeverWithdrawn: 'faultAfterPowerCycleOrder',
  unwipedJoinerDestroyed: 'joinerReturnsLate',
  windowIgnored: 'platformMaintenance',
  staffRestoreNeverWithdrawn: 'staffRestore',
  budgetsIgnored: 'blockUpgrade',
  overrideOutlivesOutage: 'overridePowerCycle',
  oneProbeIsSilence: 'providerDeniesMachine',
  slowApiIsDown: 'slowMachine',
  lagIsSilence: 'slowServers',
  missingNodeIsFault: 'blockNode',
  silenceSkipsFinalBackup: 'silenceDuringDeletion',
  repairInterruptsBackup: 'hangDuringBackup',
  successorNeedNotServe: 'patchByReplacement',
  voterLeavesFirst: 'replaceWithoutProvider',
  anyEtcdIsRestored: 'providerDeniesMachine',
  restoreAlwaysAdvised: 'hangTalosApi',
  inventoryIsProof: 'emptyInventory',
  hungApiIsLoss: 'hangTalosApi',
  restoreWithoutBackup: 'restoreOldThenLose',
  restoreKeepsHistory: 'restoreOldThenLose',
  everyDrainTimesOut: 'scaleDown',
  dataDisksLeaveTogether: 8401,
  wipeUnannounced: 8401,
  oldKeyDroppedAtOnce: 'rotateKeys',
  keysNeverOverlap: 'rotateKeys',
  removalNeverWithdrawn: 'scaleBack',
  protectionNeverRefused: 'protectWorker',
  outageReleasesData: 'cutWorkerPower',
  localVolumesNotKept: 24,
  rollOverridesBudgets: 'rollPool',
  quorumOffByOne: 'faultAfterPowerCycleOrder',
  gateOpensEarly: 1373,
  resetBeforeLeave: 'replaceWithoutProvider',
  removalByName: 'joinerReturnsLate',
  unknownIsHealthy: 'faultAfterPowerCycleOrder',
  downgradeAllowed: 5,
  olderKubernetesAllowed: 'changeKubernetes',
  restoreWithoutWipe: 'restoreOldThenLose',
  busyMachineScaledDown: 'autoscale',
  removalOnlyLowersTarget: 'autoscale',
};

function scenariosFor(mutant: Mutant): readonly NamedScenario[] {
  const hint = TRY_FIRST[mutant];
  const isLikely = ({ scenario }: NamedScenario): boolean =>
    isDeepStrictEqual(scenario, hint) ||
    scenario.seed === hint ||
    scenario.incidents.some(({ kind }) => kind === hint);
  const all = [...REGRESSION_SCENARIOS, ...drawScenarios(1, MAX_MUTANT_RUNS)];
  if (hint !== undefined && !all.some(isLikely)) {
    throw new Error(`no scenario matches the entry of ${mutant} in TRY_FIRST`);
  }
  return [...all.filter(isLikely), ...all.filter((one) => !isLikely(one))];
}

export async function catchMutant(mutant: Mutant): Promise<Result> {
  const name = `mutant ${mutant}`;
  const invariant = CAUGHT_BY[mutant];
  const scenarios = scenariosFor(mutant);
  try {
    for (const { name: catcher, scenario } of scenarios) {
      const { broken } = await withMutant(mutant, () => Simulation.run(scenario, invariant));
      if (broken !== undefined) {
        return { name, caught: `caught by "${catcher}": ${broken}` };
      }
    }
  } catch (error) {
    return { name, failure: inspect(error) };
  }
  return { name, failure: `survived ${scenarios.length} runs: ${invariant ?? 'every invariant'} held` };
}

export const GUARDED_MUTANT = 'the faulty planner behind the guard';

/** Runs the scenario that catches `oldMachineLeavesAtOnce`, with the guard in place. */
export async function runGuardedMutant(): Promise<Result> {
  const { broken } = await withGuardedMutant(() => Simulation.run(FAILING_UPGRADE.scenario));
  return { name: GUARDED_MUTANT, ...(broken !== undefined && { failure: broken }) };
}
