/** Upgrades Talos on one machine and records the outcome. */
import { upgradeInstaller } from '../../../domain/machine-config/render/upgrade-installer';
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import { whyNotInterrupt } from '../../../domain/planner/disruption/disruption-safety';
import { DomainError } from '../../../domain/shared/errors';
import type { Lease } from '../../runtime/lease';
import { buildSnapshot } from '../observe/build-snapshot';
import type { ClusterRows, MachineRow } from '../cluster-rows';
import { normal, oneLine, warning } from '../step-events';
import type { StepTools } from '../step-tools';
import { machineConfigInput } from '../config/machine-config-inputs';
import { stageTuning } from '../config/stage-tuning';
import { probeMachines, withFacts } from '../observe/probe-machines';
import { readInstallerVariant, registerOwnSchematic } from '../provision/prepare-installer';
import { findMachine, findSet, targetOf } from '../step-target';
import { guardInstaller } from './guard-installer';
import { WorkerLags } from '../../../domain/shared/worker-lags';
import { describeWait } from '../../../domain/planner/status/causes/read-wait';
import { installerStoreOf } from '../../../domain/machines/installer-store';
import { isAttemptOver } from '../../../domain/planner/observe/changes/given-up';

/** How often the check before the reboot is made while answers are missing. */
const QUORUM_CHECKS = 3;

/** Upgrades Talos on a machine. It is recorded first, so that after a crash no other control-plane machine is disrupted. */
export async function upgradeTalos(
  tools: StepTools,
  step: StepOf<'UpgradeTalos'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { store, talos, now, settings } = tools;
  const { machineId, from, to, bootId, forfeitLeadership, schematicId } = step;
  const machine = findMachine(rows, machineId);
  const target = await targetOf(tools, rows, machine);
  const variant = await readInstallerVariant(talos, target, machine, 'live');
  await registerOwnSchematic(tools, rows, machine, 'live', lease);
  await stageTuning(talos, target, rows.cluster, machine);
  const handOver = async (): Promise<void> => {
    if (forfeitLeadership) {
      await talos.forfeitLeadership(target);
    }
  };
  const schematic = schematicId === undefined ? {} : { schematicId };
  const sent = { kind: 'upgrade', target: to, bootId, from, ...schematic } as const;
  await handOver();
  const what = from === to ? `another image of Talos ${to}` : `Talos ${from} to ${to}`;
  await store
    .withEvent(normal('UpgradeStarted', `${machine.hostname}: ${what}`))
    .recordUpgradeStart(lease, rows.cluster, machineId, { ...sent, sentAt: now() });
  const input = machineConfigInput(rows, findSet(rows, machine.setId), machine, settings);
  const beforeReboot = async (): Promise<void> => {
    await requireOpenAttempt(tools, rows);
    await requireQuorumBeforeReboot(tools, rows, machine);
    await handOver();
    // The installer has finished, so restart the timeout within which the machine must reboot.
    await store.changeMachine(lease, machineId, { upgrade: { ...sent, sentAt: now() } });
  };
  const send = async (): Promise<void> => {
    const image = upgradeInstaller(
      { ...input, ...variant, talosVersion: to, secrets: target.secrets },
      schematicId,
    );
    await talos.upgrade(target, {
      observed: from,
      target: to,
      managed: rows.cluster.managed,
      image,
      installer: guardInstaller(tools, lease, machine, { version: to, ...schematic }, bootId),
      imageStore: installerStoreOf(machine.facts),
      beforeReboot,
    });
  };
  await send().then(
    // Restart the reboot timeout: up to Talos 1.12, the upgrade call includes the image pull.
    () => store.changeMachine(lease, machineId, { upgrade: { ...sent, sentAt: now() } }),
    (error: unknown) => clearUnsentUpgrade(tools, machine, lease, error),
  );
}

/** The upgrade may have been aborted, or its release withdrawn, while the installer ran. Its image is then undone. */
async function requireOpenAttempt(
  { store, settings, now }: StepTools,
  { cluster }: ClusterRows,
): Promise<void> {
  const rows = await store.load(cluster.id);
  if (rows !== undefined && isAttemptOver(buildSnapshot(rows, settings, now()))) {
    throw new DomainError('stale', 'SPEC_CHANGED', 'the upgrade has been given up');
  }
}

/** Checks etcd quorum again before an upgrade's reboot: the installer took minutes, and Talos does not check it. */
async function requireQuorumBeforeReboot(
  tools: StepTools,
  rows: ClusterRows,
  { id, setId }: MachineRow,
): Promise<void> {
  if (findSet(rows, setId).role !== 'control-plane') {
    return;
  }
  const { settings, now, secrets } = tools;
  const terms = { now, secrets: await secrets.load(rows.cluster.id, rows.cluster.secretsRevision) };
  for (let attempt = 1; ; attempt += 1) {
    const { seen, isComplete } = await probeMachines(tools, rows, terms);
    const snapshot = buildSnapshot(withFacts(rows, seen), settings, now());
    const [machine] = snapshot.machines.filter((m) => m.id === id);
    const what = { action: 'UpgradeTalos', what: 'the upgrade' };
    const refusal = machine && whyNotInterrupt(snapshot, machine, what);
    if (isComplete && refusal === undefined) {
      return;
    }
    const missesAnswer = !isComplete || seen.some(({ facts }) => facts.timedOut === true);
    if (!missesAnswer || attempt === QUORUM_CHECKS) {
      throw isComplete && refusal !== undefined
        ? new DomainError(
            'stale',
            'MACHINE_NEEDED',
            refusal.waiting.map((wait) => describeWait(snapshot, wait).message).join('; '),
          )
        : new WorkerLags();
    }
  }
}

/** Clears the record of a Talos upgrade that certainly rebooted nothing. A failed installer halts the upgrade instead. */
async function clearUnsentUpgrade(
  { store }: StepTools,
  machine: MachineRow,
  lease: Lease,
  error: unknown,
): Promise<void> {
  if (error instanceof DomainError && error.code === 'INSTALLER_FAILED') {
    const message = `${machine.hostname}: Talos was not upgraded, ${oneLine(error.message)}`;
    return store
      .withEvent({ type: 'Warning', reason: 'RolledBack', message })
      .recordUpgradeEnd(lease, machine.id, 'RolledBack');
  }
  if (
    error instanceof DomainError &&
    ['MACHINE_NEEDED', 'MACHINE_REBOOTED', 'SPEC_CHANGED', 'WORKER_LAGS'].includes(error.code)
  ) {
    await store.recordUpgradeEnd(lease, machine.id, null);
  }
  throw error;
}

export async function endUpgrade(
  tools: StepTools,
  step: StepOf<'EndUpgrade'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const machine = findMachine(rows, step.machineId);
  // A renewal changes nothing that a halt could protect or a rollback undo, so the repairs take over.
  if (machine.upgrade?.kind === 'renewal' && step.failure !== null) {
    return tools.store
      .withEvent(warning('RenewalFailed', `${machine.hostname}: ${step.because}`))
      .recordUpgradeEnd(lease, step.machineId, null);
  }
  return tools.store
    .withEvent({
      type: step.failure === null ? 'Normal' : 'Warning',
      reason: step.failure ?? 'MachineIsBack',
      message: `${machine.hostname}: ${step.because}`,
    })
    .recordUpgradeEnd(lease, step.machineId, step.failure);
}
