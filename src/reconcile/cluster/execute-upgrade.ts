/** Sends one machine to another Talos, and writes down what became of it. */
import { installerImage } from '../../domain/machine-config/installer-image';
import { installerOf } from '../../domain/machine-config/render-machine-config';
import type { ClusterStep, ClusterStepType } from '../../domain/planner/cluster-step';
import { whyNotInterrupt } from '../../domain/planner/judge-interruption';
import { DomainError } from '../../domain/shared/errors';
import type { Lease } from '../runtime/lease';
import { buildSnapshot } from './build-snapshot';
import type { ClusterRows, MachineRow } from './cluster-rows';
import { normal, oneLine } from './execute-config';
import type { StepTools } from './execute-step';
import { machineConfigInput } from './machine-config-inputs';
import { probeMachines, withFacts } from './probe-machines';
import { findMachine, findSet, targetOf } from './step-target';

type StepOf<T extends ClusterStepType> = Extract<ClusterStep, { type: T }>;

/** Written before it is sent: from then on nobody else of the control plane is touched, whatever dies in between. */
export async function upgradeTalos(
  tools: StepTools,
  step: StepOf<'UpgradeTalos'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { store, talos, now, around } = tools;
  const { machineId, from, to, bootId, forfeitLeadership, schematicId } = step;
  const machine = findMachine(rows, machineId);
  const target = await targetOf(tools, rows, machine);
  const handOver = async (): Promise<void> => {
    if (forfeitLeadership) {
      await talos.forfeitLeadership(target);
    }
  };
  const sent = {
    kind: 'upgrade',
    target: to,
    bootId,
    ...(schematicId !== undefined && { schematicId }),
  } as const;
  await handOver();
  const what = from === to ? `another image of Talos ${to}` : `Talos ${from} to ${to}`;
  await store
    .telling(normal('UpgradeStarted', `${machine.hostname}: ${what}`))
    .recordUpgradeSent(lease, machineId, { ...sent, sentAt: now() });
  const input = machineConfigInput(rows, findSet(rows, machine.setId), machine, around);
  // What the template asks for is had from the factory; else a patch may name an image that no factory made.
  const image =
    schematicId === undefined
      ? installerOf({ ...input, talosVersion: to, secrets: target.secrets })
      : installerImage({ ...input, talosVersion: to, schematicId });
  const beforeReboot = async (): Promise<void> => {
    await refuseUnfit(tools, rows, machine);
    await handOver();
    // The time that it may take to go down begins here.
    await store.recordUpgradeSent(lease, machineId, { ...sent, sentAt: now() });
  };
  const call = { observed: from, target: to, managed: rows.cluster.managed, image, beforeReboot };
  await talos.upgrade(target, call).then(
    // Up to Talos 1.12 the call returns after the image pull, which must not count against the reboot.
    () => store.recordUpgradeSent(lease, machineId, { ...sent, sentAt: now() }),
    (error: unknown) => notSent(tools, machine, lease, error),
  );
}

/** The installer took minutes, and Talos will not count etcd's members: the rule by which it was planned is asked again. */
async function refuseUnfit(tools: StepTools, rows: ClusterRows, { id, setId }: MachineRow): Promise<void> {
  if (findSet(rows, setId).role !== 'control-plane') {
    return;
  }
  const { around, now, secrets } = tools;
  const seen = await probeMachines(tools, rows, {
    now,
    secrets: await secrets.load(rows.cluster.id, rows.cluster.secretsRevision),
  });
  const snapshot = buildSnapshot(withFacts(rows, seen), around, now());
  const [machine] = snapshot.machines.filter((m) => m.id === id);
  const what = { action: 'UpgradeTalos', what: 'its upgrade' };
  const refusal = machine && whyNotInterrupt(snapshot, machine, what);
  if (refusal !== undefined) {
    throw new DomainError('stale', 'MACHINE_NEEDED', refusal.waiting.map((w) => w.message).join('; '));
  }
}

/** What certainly did not go down is in nobody's way. An installer that fails halts the run as a roll-back does. */
async function notSent(
  { store }: StepTools,
  machine: MachineRow,
  lease: Lease,
  error: unknown,
): Promise<void> {
  if (error instanceof DomainError && error.code === 'INSTALLER_FAILED') {
    const message = `${machine.hostname}: it keeps its old Talos, ${oneLine(error.message)}`;
    return store
      .telling({ type: 'Warning', reason: 'RolledBack', message })
      .recordUpgradeEnd(lease, machine.id, 'RolledBack');
  }
  if (error instanceof DomainError && error.code === 'MACHINE_NEEDED') {
    await store.recordUpgradeEnd(lease, machine.id, null);
  }
  throw error;
}

export function endUpgrade(
  { store }: StepTools,
  step: StepOf<'EndUpgrade'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { hostname } = findMachine(rows, step.machineId);
  return store
    .telling({
      type: step.failure === null ? 'Normal' : 'Warning',
      reason: step.failure ?? 'MachineIsBack',
      message: `${hostname}: ${step.because}`,
    })
    .recordUpgradeEnd(lease, step.machineId, step.failure);
}
