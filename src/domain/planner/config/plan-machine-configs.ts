/**
 * Sends the configs that disrupt nothing: first configs, and changes to machines that do not serve yet. Changes to a serving
 * cluster go through `plan-config-rollout.ts` and `plan-config-reboots.ts`.
 */
import { describeCertificateFault, describeUnknownCa } from '../../machines/describe-certificate';
import { hasConfig } from '../observe/health/machine-health';
import { joinContributions, NOTHING, waitFor, type Contribution } from '../model/cluster-plan';
import {
  isInService,
  activeMachines,
  unnamedWorkers,
  type ClusterSnapshot,
  type MachineView,
} from '../model/cluster-snapshot';
import { waitsForExtension } from '../../machines/boot-waits';
import { describeUnready } from '../../machines/describe-unready';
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
  waitsForReboot,
  workersAwaitIssuers,
} from '../observe/changes/config-status';
import { awaitsUpgrade } from '../observe/changes/upgrade-hold';
import { installStep, whyNotInstall } from '../disruption/plan-install';
import { planImageReplacement } from './plan-image-replacement';
import { describeInstallTrouble } from '../observe/health/describe-installation';
import { mayOldEtcdRun } from '../observe/etcd/observe-restore';
import { adviseOnCni, withWaits } from '../observe/health/describe-waits';

/** A machine counts as stuck if etcd (on a worker, the kubelet) has not started after booting for this long. */
export const BOOT_STUCK_MS = 2 * 60_000;
/** The longest time that a Talos installation or a reboot is expected to take. */
const RESTART_MS = 15 * 60_000;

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
    : { steps: [], waiting: waitingFor(snapshot, machine) };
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

function waitingFor(snapshot: ClusterSnapshot, machine: MachineView): Contribution['waiting'] {
  const on = machine.hostname;
  if (machine.facts?.contact !== 'maintenance' && describeInstallTrouble(snapshot, machine) !== undefined) {
    return [];
  }
  switch (machine.facts?.contact) {
    case undefined:
      return [{ on, message: 'not probed yet' }];
    case 'foreign':
      return [{ on, message: describeUnknownCa(hasConfig(machine)) }];
    case 'unreachable':
      return [
        {
          on,
          message: describeSilence(snapshot, machine),
        },
      ];
    case 'maintenance':
      return [{ on, message: 'config applied; installing Talos' }];
    case 'configured':
      return machine.facts.ready === true && machine.facts.stage === 'running'
        ? []
        : [
            {
              on,
              message: withWaits(describeStage(machine), snapshot, machine) + adviseOnCni(snapshot, machine),
            },
          ];
  }
}

function describeSilence(
  { now }: ClusterSnapshot,
  { facts, configAppliedAt, history, upgrade, imageReplacement }: MachineView,
): string {
  if (facts?.certificateFault !== undefined) {
    return describeCertificateFault(facts.certificateFault);
  }
  if (facts?.answeredBy !== undefined) {
    return 'a different machine responds at this address';
  }
  const installedAt = history.healthyAt === undefined ? (configAppliedAt ?? imageReplacement?.at) : undefined;
  const restartedAt = upgrade?.sentAt ?? installedAt;
  return restartedAt !== undefined && now.getTime() - restartedAt.getTime() < RESTART_MS
    ? 'installing or rebooting'
    : 'the machine is unreachable';
}

function describeStage({ facts }: MachineView): string {
  // The waiting extension is the whole cause, and is named next.
  const cause = facts === undefined || waitsForExtension(facts) ? undefined : describeUnready(facts);
  return `the machine is ${facts?.stage ?? 'unknown'}${cause === undefined ? '' : `, ${cause}`}`;
}
