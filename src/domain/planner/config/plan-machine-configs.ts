/**
 * Sends the configs that disrupt nothing: first configs, and changes to machines that do not serve yet. Changes to a serving
 * cluster go through `plan-config-rollout.ts` and `plan-config-reboots.ts`.
 */
import { joinContributions, NOTHING, waitFor, type Contribution } from '../model/cluster-plan';
import {
  isInService,
  unnamedWorkers,
  type ClusterSnapshot,
  type MachineView,
} from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import {
  configAwaitsWindow,
  currentRejection,
  finalRejection,
  haltedRollouts,
  isHeldByLock,
  isSettling,
  mayTryConfig,
  needsLiveConfig,
  workersAwaitIssuers,
} from '../observe/changes/config-status';
import { waitsForReboot } from '../observe/changes/waits-for-reboot';
import { installStep, whyNotInstall } from '../disruption/plan-install';
import { planImageReplacement } from './plan-image-replacement';
import { describeInstallTrouble } from '../observe/health/describe-installation';
import { mayOldEtcdRun } from '../observe/etcd/observe-restore';
import { activeMachines } from '../observe/supply/member-machines';
import { awaitsUpgrade } from '../observe/changes/awaits-upgrade';

/** A machine counts as stuck if etcd (on a worker, the kubelet) has not started after booting for this long. */
export const BOOT_STUCK_MS = 2 * 60_000;

export function planMachineConfigs(snapshot: ClusterSnapshot): Contribution {
  if (!snapshot.cluster.hasSecrets) {
    return { steps: [], waiting: [] };
  }
  // Skip machines that are being removed: they are in maintenance mode too, and a config would make them rejoin.
  const barred = new Set([
    ...(mayOldEtcdRun(snapshot) ? snapshot.machines.filter(({ role }) => role === 'control-plane') : []),
    ...snapshot.sets.flatMap((set) => unnamedWorkers(snapshot, set)),
  ]);
  return joinContributions(
    activeMachines(snapshot)
      .filter((machine) => !joinsRunningControlPlane(snapshot, machine) && !barred.has(machine))
      .map((machine) => planOne(snapshot, machine)),
  );
}

/** Whether a first config would add the machine to a running etcd. `planJoins` sends those, one machine at a time. */
function joinsRunningControlPlane(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  return (
    machine.role === 'control-plane' &&
    machine.facts?.contact === 'maintenance' &&
    isInService(snapshot) &&
    whyNotInstall(snapshot, machine) === undefined
  );
}

function planOne(snapshot: ClusterSnapshot, machine: MachineView): Contribution {
  const contact = machine.facts?.contact;
  const { hostname } = machine;
  const rejection = currentRejection(machine);
  if (rejection !== undefined && !mayTryConfig(snapshot, machine)) {
    // The config rollout reports a rollback that is not final.
    return finalRejection(snapshot, machine) === undefined
      ? NOTHING
      : waitFor({ on: hostname, cause: 'ConfigRejected', machine, rejection });
  }
  if (machine.awaitsImage === true) {
    return waitFor({ on: hostname, cause: 'InstallerImage' });
  }
  const image = planImageReplacement(snapshot, machine);
  if (image !== undefined) {
    return image;
  }
  const unfit = whyNotInstall(snapshot, machine) ?? whyNotJoin(snapshot, machine);
  if (unfit !== undefined) {
    return waitFor({ on: hostname, cause: 'NotInstallable', why: unfit });
  }
  if (contact === 'maintenance' && !isSettling(snapshot, machine)) {
    const because =
      machine.installation !== 'ConfigApplied' ? 'needs its initial config' : 'still has no config';
    return {
      steps: [installStep(snapshot, machine, because)],
      waiting: [],
    };
  }
  if (isHeldByLock(machine)) {
    return waitFor({ on: hostname, cause: 'MachineLocked', skipped: 'config' });
  }
  return awaitsUpgrade(snapshot, machine) ? NOTHING : planChange(snapshot, machine);
}

const whyNotJoin = (snapshot: ClusterSnapshot, { role, facts }: MachineView): string | undefined =>
  role === 'worker' && facts?.contact === 'maintenance' && workersAwaitIssuers(snapshot)
    ? 'the control plane is changing its CAs'
    : undefined;

function planChange(snapshot: ClusterSnapshot, machine: MachineView): Contribution {
  const { id: machineId, hostname, setId } = machine;
  const apply = (mode: 'live' | 'reboot', because: string): Contribution => ({
    steps: [step('ApplyConfig', hostname, because, { machineId, mode })],
    waiting: [],
  });
  if (waitsForReboot(machine)) {
    return isStuckBooting(snapshot, machine) && !haltedRollouts(snapshot).has(setId)
      ? apply('reboot', 'the machine cannot finish booting, and the config change needs a reboot')
      : NOTHING;
  }
  return !isInService(snapshot) &&
    needsLiveConfig(snapshot, machine) &&
    !configAwaitsWindow(snapshot, machine)
    ? apply('live', 'the config changed')
    : awaitMachine(snapshot, machine);
}

/** Whether the machine is stuck booting without etcd (on a worker, the kubelet), so that a reboot disrupts nothing. */
export function isStuckBooting({ now }: ClusterSnapshot, { facts, history, role }: MachineView): boolean {
  const { unhealthySince = now, returnedAt = unhealthySince } = history;
  return (
    facts?.stage === 'booting' &&
    facts.services !== undefined &&
    facts.services[role === 'worker' ? 'kubelet' : 'etcd']?.state !== 'Running' &&
    now.getTime() - Math.max(unhealthySince.getTime(), returnedAt.getTime()) >= BOOT_STUCK_MS
  );
}

const CONTACT_CAUSES = {
  foreign: 'UnknownCa',
  unreachable: 'MachineUnreachable',
  maintenance: 'Installing',
  configured: 'MachineNotReady',
} as const;

function awaitMachine(snapshot: ClusterSnapshot, machine: MachineView): Contribution {
  const { contact, ready, stage } = machine.facts ?? {};
  const isReady = contact === 'configured' && ready === true && stage === 'running';
  // `planRejoins` states the wait of a failed installation.
  if (isReady || (contact !== 'maintenance' && describeInstallTrouble(snapshot, machine) !== undefined)) {
    return NOTHING;
  }
  return waitFor({
    on: machine.hostname,
    cause: contact === undefined ? 'NotProbed' : CONTACT_CAUSES[contact],
    machine,
  });
}
