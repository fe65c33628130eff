/** Renders configs, sends them to machines, and records the outcome. */
import { isDeepStrictEqual } from 'node:util';
import { baselineOf, type ConfigChange } from '../../../domain/machines/config-change';
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import { isRetried } from '../../../domain/planner/observe/changes/config-status';
import { recordOfReboot } from '../../../domain/planner/observe/changes/config-reboot';
import { awaitsUpgradeConfig } from '../../../domain/planner/observe/changes/upgrade-config';
import type { ConfigVerdict } from '../../ports/talos-machines';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows, MachineRow } from '../cluster-rows';
import type { StepTools } from '../step-tools';
import { deleteFormerRecords, leaveDiscoveryId } from '../membership/execute-discovery';
import { registerOwnSchematic } from '../provision/prepare-installer';
import { kubernetesOf } from '../upgrades/machine-kubernetes';
import { renderForMachine, type RenderedConfig, appliedAt } from './render-for-machine';
import { openConfig, sealConfig } from './seal-config';
import { sendConfig } from './send-config';
import { hasWorkingRelease } from './successor-inputs';
import { findMachine, findSet } from '../step-target';
import { normal, oneLine } from '../step-events';
import { kubernetesImages, upgradesKubeProxy } from '../../../domain/machine-config/render/kubernetes-images';
import type { MachineChange } from '../cluster-state.repository';

export async function applyConfig(
  tools: StepTools,
  { machineId, mode, verify }: StepOf<'ApplyConfig'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { store, now } = tools;
  const machine = findMachine(rows, machineId);
  const { role } = findSet(rows, machine.setId);
  const { versions } = kubernetesOf(rows, role, machine);
  if (mode === 'maintenance') {
    await registerOwnSchematic(tools, rows, machine, mode, lease);
    if ((rows.cluster.restore ?? machine.resetSentAt ?? machine.configAppliedAt) !== undefined) {
      await deleteFormerRecords(tools, rows, machine);
    }
  }
  if (mode === 'maintenance' || !isDeepStrictEqual(versions, machine.kubernetes?.versions)) {
    await store.recordKubernetes(lease, machineId, { versions });
  }
  const config = await renderForMachine(tools, rows, machine, mode);
  if (verify === true) {
    await beginChange(tools, lease, machine, config);
  } else if (machine.configChange !== undefined) {
    await store.changeMachine(lease, machineId, { configChange: null });
  }
  const verdict = await sendConfig(tools, lease, config, mode);
  if (verdict.outcome !== 'applied') {
    return recordRejection(tools, lease, rows, machine, { ...verdict, hash: config.hash });
  }
  await leaveDiscoveryId(tools, rows, machine, config.leavesDiscoveryId);
  const message =
    mode === 'maintenance' ? `config applied; installing Talos to ${config.installDisk}` : 'config updated';
  await store
    .withEvent(normal('ConfigApplied', `${machine.hostname}: ${message}`))
    .recordConfig(lease, machineId, {
      ...appliedAt(config, now()),
      awaitedTalos: hasWorkingRelease(rows.cluster, role, machine) ? rows.cluster.spec.talosVersion : null,
    });
}

/** Reboots a machine into a new config. It is recorded first, so that no other control-plane machine is disrupted. */
export async function rebootIntoConfig(
  tools: StepTools,
  { machineId, version, bootId, forfeitLeadership }: StepOf<'RebootIntoConfig'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { store, talos, now } = tools;
  const machine = findMachine(rows, machineId);
  const config = await renderForMachine(tools, rows, machine, 'reboot');
  if (forfeitLeadership) {
    await talos.forfeitLeadership(config.target);
  }
  await beginChange(tools, lease, machine, config);
  await store.changeMachine(lease, machineId, {
    upgrade: recordOfReboot(machine, { kind: 'config', target: version, bootId, sentAt: now() }),
  });
  const verdict = await sendConfig(tools, lease, config, 'reboot');
  if (verdict.outcome !== 'applied') {
    await store.recordUpgradeEnd(lease, machineId, null);
    return recordRejection(tools, lease, rows, machine, { ...verdict, hash: config.hash });
  }
  await leaveDiscoveryId(tools, rows, machine, config.leavesDiscoveryId);
  const message = `${machine.hostname}: rebooting to apply the config`;
  return store
    .withEvent(normal('ConfigApplied', message))
    .recordConfig(lease, machineId, appliedAt(config, now()));
}

/**
 * Records what is needed to verify and roll back a config change. The machine's config counts as unknown until it
 * acknowledges the new one. An unverified config never becomes the last good one.
 */
async function beginChange(
  { store, talos, now }: StepTools,
  lease: Lease,
  machine: MachineRow,
  { target, hash, text }: RenderedConfig,
): Promise<void> {
  const { id, facts, kubernetes, configHash = 'unknown', configChange: earlier, configRejection } = machine;
  const current = baselineOf(facts, target.role);
  const baseline =
    earlier?.hash === hash
      ? earlier.baseline
      : { ...current, passing: earlier?.baseline.passing ?? current.passing };
  const previous =
    earlier !== undefined || awaitsUpgradeConfig(kubernetes?.sent, machine.configAppliedAt)
      ? earlier?.previous
      : { hash: configHash, sealed: sealConfig(await talos.readConfig(target), target.secrets, id) };
  const isUpgrade =
    previous !== undefined &&
    upgradesKubernetes(machine, target.role, openConfig(previous.sealed, target.secrets, id), text);
  const change = {
    hash,
    sentAt: now(),
    baseline,
    ...(previous && !isUpgrade && { previous }),
    ...rollbacksOf(hash, configRejection, earlier),
  };
  await store.changeMachine(lease, id, { configHash: null, configChange: change });
}

/** A rollback must not undo a Kubernetes upgrade, which also sends kube-proxy's new version as a config change. */
const upgradesKubernetes = (
  { kubernetes }: MachineRow,
  role: RenderedConfig['target']['role'],
  before: string,
  after: string,
): boolean =>
  (kubernetes?.sent !== undefined && !isDeepStrictEqual(versionsIn(before), versionsIn(after))) ||
  (role === 'control-plane' && upgradesKubeProxy(before, after));

const versionsIn = (config: string): object =>
  Object.fromEntries(kubernetesImages(config).map(({ component, version }) => [component, version]));

type Counted = Pick<ConfigChange, 'hash' | 'rollbacks'>;

/** Carries a config's count of rollbacks from a machine's earlier records to the one that replaces them. */
function rollbacksOf(hash: string, ...records: readonly (Counted | undefined)[]): Pick<Counted, 'rollbacks'> {
  const rollbacks = Math.max(...records.map((one) => (one?.hash === hash ? (one.rollbacks ?? 0) : 0)));
  return rollbacks === 0 ? {} : { rollbacks };
}

/** Records that a machine rejected a config. The reconcile continues with the other machines. */
function recordRejection(
  { store, now }: StepTools,
  lease: Lease,
  { cluster }: ClusterRows,
  { id, hostname, configHash, configChange, configRejection }: MachineRow,
  { hash, outcome, message }: ConfigVerdict & { readonly hash: string },
): Promise<void> {
  const unchanged: MachineChange = {
    configHash: configHash ?? null,
    configChange: configChange?.hash === hash ? null : (configChange ?? null),
  };
  const rejection = {
    hash,
    message: oneLine(message),
    at: now(),
    ...rollbacksOf(hash, configRejection, configChange),
  };
  const isFirst =
    configRejection?.hash !== hash ||
    configRejection.needsReboot === true ||
    isRetried(configRejection, cluster);
  return outcome === 'needs-reboot'
    ? store.changeMachine(lease, id, { ...unchanged, configRejection: { ...rejection, needsReboot: true } })
    : store
        .withEvent({
          type: 'Warning',
          reason: 'ConfigRejected',
          message: `${hostname}: ${rejection.message}`,
        })
        .changeMachine(lease, id, {
          ...unchanged,
          configRejection: { ...rejection, ...(isFirst && { rejectedAtOnce: true }) },
        });
}

export function recordFailedInstall(
  { store, now }: StepTools,
  { machineId, count, cause }: StepOf<'RecordFailedInstall'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { hostname, configHash = '' } = findMachine(rows, machineId);
  const message =
    cause === undefined
      ? `returned to maintenance mode after accepting its config (attempt ${count}). Check its install disk, installer image and boot order.`
      : `could not install Talos (attempt ${count}): ${cause}`;
  const rejection = { hash: configHash, message, at: now(), failedInstalls: count };
  return store
    .withEvent({ type: 'Warning', reason: 'ReturnedToMaintenance', message: `${hostname} ${message}` })
    .changeMachine(lease, machineId, { configHash: null, configRejection: rejection });
}
