/** Rolls a machine back to its last good config, and records why. */
import { findFatalError } from '../../../domain/kubernetes/find-fatal-error';
import { redactMessage } from '../../../domain/machine-config/secrets/redact-message';
import { lacksPodStatuses, NO_POD_STATUSES } from '../../../domain/machines/config-change';
import { isStoppedByKill } from '../../../domain/planner/observe/health/observe-controllers';
import { nodeNameOf } from '../../../domain/machines/reported-names';
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import { recordOfReboot } from '../../../domain/planner/observe/changes/config-reboot';
import type { ConfiguredTarget, TalosMachines } from '../../ports/talos-machines';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows, MachineRow } from '../cluster-rows';
import { oneLine } from '../step-events';
import type { StepTools } from '../step-tools';
import { warnOfInstalledImage } from '../upgrades/warn-of-installed-image';
import { patchesHash } from './reverted-patches';
import { openConfig } from './seal-config';
import { sendConfig } from './send-config';
import { findMachine, findSet, targetOf } from '../step-target';

type RollBack = StepOf<'RollBackConfig'>;

/** Rolls a machine's config back. The rollout's halt is recorded first, and the step repeats until the machine accepts. */
export async function rollBackConfig(
  tools: StepTools,
  step: RollBack,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { store, talos, now } = tools;
  const machine = findMachine(rows, step.machineId);
  const { id, hostname, facts } = machine;
  const failed = machine.configChange ?? machine.verifiedChange;
  if (failed?.previous === undefined) {
    throw new Error('the plan rolls back a machine that has no previous config');
  }
  const { previous } = failed;
  const target = await targetOf(tools, rows, machine);
  if (failed.isRollback !== true) {
    const message = await describeCause(talos, target, machine, step);
    const baseline = { ...failed.baseline, components: {} };
    const undoesSentAt = failed.sentAt.toISOString();
    await store
      .withEvent({ type: 'Warning', reason: 'RollingBackConfig', message: `${hostname}: ${message}` })
      .changeMachine(lease, id, {
        configHash: null,
        verifiedChange: null,
        configChange: {
          hash: previous.hash,
          sentAt: now(),
          baseline,
          previous,
          isRollback: true,
          undoesSentAt,
        },
        configRejection: {
          hash: failed.hash,
          message,
          at: now(),
          rolledBack: true,
          rollbacks: (failed.rollbacks ?? 0) + 1,
          ...(step.timedOut && { timedOut: true }),
          ...(isStoppedByKill({ machines: rows.machines, now: now() }) && { duringKills: true }),
        },
      });
  }
  const config = { target, text: openConfig(previous.sealed, target.secrets, id), faults: [] };
  let verdict = await sendConfig(tools, lease, config, 'live');
  if (verdict.outcome === 'needs-reboot') {
    const { talosVersion = rows.cluster.spec.talosVersion, bootId = '' } = facts ?? {};
    await warnOfInstalledImage(tools, step, rows, lease);
    await store.changeMachine(lease, id, {
      upgrade: recordOfReboot(machine, { kind: 'config', target: talosVersion, bootId, sentAt: now() }),
    });
    verdict = await sendConfig(tools, lease, config, 'reboot');
  }
  if (verdict.outcome === 'applied') {
    return store.recordConfig(lease, id, { configHash: previous.hash, configAppliedAt: now() });
  }
  const message = `${hostname} rejected its previous config: ${oneLine(verdict.message)}`;
  return store
    .withEvent({ type: 'Warning', reason: 'RollbackFailed', message })
    .changeMachine(lease, id, { configChange: null });
}

export function revertPatches(
  { store, now }: StepTools,
  { setId, rejectedAtOnce, machines, haltedOn, wantedTalos, because: message }: StepOf<'RevertPatches'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const revert = {
    hash: patchesHash(rows, setId),
    message,
    at: now(),
    ...(rejectedAtOnce && { rejectedAtOnce }),
    ...(machines === 'new' && { onlyNewMachines: true as const }),
    ...(haltedOn && { haltedOn }),
    ...(wantedTalos && { wantedTalos }),
  };
  const { [setId]: _earlier, ...others } = rows.cluster.revertedSets ?? {};
  return store.changeCluster(lease, {
    revertedSets: machines === 'none' ? others : { ...others, [setId]: revert },
  });
}

/** Ends the verification of a config. A rollback that cured nothing clears the config of blame. */
export function endConfigChange(
  { store }: StepTools,
  { machineId, curedNothing, keepsPrevious, because }: StepOf<'EndConfigChange'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { hostname, configRejection, configChange, setId, facts } = findMachine(rows, machineId);
  const isUnverified =
    findSet(rows, setId).role === 'control-plane' &&
    facts?.kubernetesReady === true &&
    lacksPodStatuses(facts);
  if (isUnverified && curedNothing !== true) {
    const message = `${hostname}: only the API server was checked after the config change. ${NO_POD_STATUSES}.`;
    return store
      .withEvent({ type: 'Warning', reason: 'ConfigNotVerified', message })
      .changeMachine(lease, machineId, { configChange: null });
  }
  if (keepsPrevious === true && configChange !== undefined) {
    const verifiedChange = { ...configChange, talosVersion: facts?.talosVersion };
    return store.changeMachine(lease, machineId, { configChange: null, verifiedChange });
  }
  if (curedNothing !== true || configRejection?.rolledBack !== true) {
    return store.changeMachine(lease, machineId, { configChange: null });
  }
  const message = `${hostname} is unhealthy with its previous config too: ${because}`;
  return store
    .withEvent({ type: 'Warning', reason: 'RollbackCuredNothing', message })
    .changeMachine(lease, machineId, {
      configChange: null,
      configRejection: { ...configRejection, curedNothing },
    });
}

/** Describes why a config was rolled back, with the error from the failed component's log if that can be read. */
async function describeCause(
  talos: TalosMachines,
  target: ConfiguredTarget,
  machine: MachineRow,
  { because, component }: RollBack,
): Promise<string> {
  if (component === undefined) {
    return because;
  }
  try {
    const [log, config] = await Promise.all([
      talos.readLog(target, { component, nodeName: nodeNameOf(machine) }),
      talos.readConfig(target),
    ]);
    const error = findFatalError(redactMessage(log, config));
    return error === undefined ? because : oneLine(`${because}: ${error}`);
  } catch {
    return because;
  }
}
