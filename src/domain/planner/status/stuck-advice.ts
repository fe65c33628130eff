/** Words the advice about a stuck machine for the side that runs it. It names a command only if that would be accepted. */
import { formatTime } from '../../shared/format-time';
import { oncePer } from '../../shared/once-per';
import { compareVersions, minorOf, readVersion } from '../../versions/parse-version';
import type { ClusterSnapshot, MachineRequestView, MachineView } from '../model/cluster-snapshot';
import { holdsData } from '../observe/supply/observe-data-disks';
import { mayServe } from '../observe/health/is-available';
import { MANAGED_BOOT_BLOCKED, NOT_MACHINE_FAULT } from '../remediation/replacement-rules';
import { checkMachineAction } from './check-actions';
import { adviseOnDoubtfulLoss } from './advise-on-doubtful-loss';
import { adviseStarting, mayBeStopped } from './advise-starting';
import { KUBECTL_COMMANDS, OPERATOR_COMMANDS, TENANT_COMMANDS } from './advised-commands';
import { platformActs, tellOperators, tellTenant, tenantActs } from './remedies';
import type { Remedy } from '../model/remedy';
import { findWaysOut, type WayOut } from './ways-out';
import { isManaged } from '../observe/supply/is-run-by-platform';
import { withWaits } from '../observe/health/describe-waits';
import type { RefusalReason } from '../model/refusal';
import { REFUSALS, FIX_OR_WAIT } from './causes/refusal-table';
import type { Advised } from './causes/cause-rule';
import type { Wait } from '../model/wait';
import { hasOutage } from '../../machines/machine-outages';
import { hasBrokenRelease } from '../observe/changes/release-replacement';
import { adviseOnRelease, adviseOnUpgrade } from './halt-advice';

/** A command that both sides have, each for its own machines. */
type MachineCommand = readonly [verb: 'replace' | 'forceDelete' | 'unprotect', machine: string];

export function adviseOnMachine(
  snapshot: ClusterSnapshot,
  machine: { readonly setId: string },
  advice: string,
  command?: MachineCommand,
): Remedy {
  const { name } = snapshot.cluster;
  return isManaged(snapshot, machine)
    ? platformActs(advice, command && OPERATOR_COMMANDS[command[0]](name, command[1]))
    : tenantActs(advice, command && TENANT_COMMANDS[command[0]](name, command[1]));
}

/** For the side that runs the machine which the wait is on. */
export function adviseOnSubject(snapshot: ClusterSnapshot, { on }: Wait, advice: string): Remedy {
  const machine = snapshot.machines.find(({ hostname }) => hostname === on);
  return machine === undefined ? tenantActs(advice) : adviseOnMachine(snapshot, machine, advice);
}

/** For the side that runs the control plane. */
export const adviseOnControlPlane = ({ cluster }: ClusterSnapshot, advice: string): Remedy =>
  cluster.managed ? platformActs(advice) : tenantActs(advice);

export const adviseForcing = (
  snapshot: ClusterSnapshot,
  request: MachineRequestView,
  name: string,
  advice: string,
): Advised => ({
  ...adviseOnMachine(snapshot, request, `${advice} To stop waiting:`, ['forceDelete', name]),
  forceable: true,
});

export const offerForce = (snapshot: ClusterSnapshot, machine: MachineView, advice: string): Advised => ({
  ...tenantActs(
    `${advice} To delete the machine${holdsData(snapshot, machine) ? ' and its data' : ''} now:`,
    TENANT_COMMANDS.forceDelete(snapshot.cluster.name, machine.hostname),
  ),
  forceable: true,
});

/** Checking a replacement reads the machine's whole set, so only a few are checked when many machines fail at once. */
const MAX_CHECKS = 10;
const checksOf = oncePer((_snapshot: ClusterSnapshot) => new Map<string, boolean>());

function mayReplace(snapshot: ClusterSnapshot, { hostname }: MachineView): boolean {
  const checks = checksOf(snapshot);
  if (!checks.has(hostname) && checks.size < MAX_CHECKS) {
    checks.set(hostname, checkMachineAction(snapshot, hostname, 'remediate') === undefined);
  }
  return checks.get(hostname) === true;
}

export function adviseReplacement(snapshot: ClusterSnapshot, machine: MachineView, advice: string): Remedy {
  return mayReplace(snapshot, machine)
    ? adviseOnMachine(snapshot, machine, `${advice} To replace it:`, ['replace', machine.hostname])
    : adviseOnMachine(snapshot, machine, advice);
}

/** A machine reads its first config with the Talos that it booted, which knows no documents of a later version. */
export function adviseOnOlderTalos(snapshot: ClusterSnapshot, machine: MachineView): Remedy | undefined {
  const { contact, talosVersion = '' } = machine.facts ?? {};
  const wanted = minorOf(snapshot.cluster.spec.talosVersion);
  const isOlder =
    readVersion(talosVersion) !== undefined && compareVersions(minorOf(talosVersion), wanted) < 0;
  const advice = `The machine booted Talos ${talosVersion}, which may not know every field of this config. Boot it from a Talos ${wanted} image, or fix the patch that it names.`;
  return contact === 'maintenance' && isOlder ? adviseOnMachine(snapshot, machine, advice) : undefined;
}

const withWay = (remedy: Remedy, { message, command }: WayOut, first = ''): Remedy =>
  tellOperators(remedy, `${first}${message} Run:`, command);

export function adviseOnLoss(snapshot: ClusterSnapshot): Remedy {
  const { name, managed, backup } = snapshot.cluster;
  const doubtful = adviseOnDoubtfulLoss(snapshot);
  if (doubtful !== undefined) {
    return tellTenant(managed ? 'platform' : 'tenant', doubtful);
  }
  const { newest } = backup ?? {};
  const first = `${managed ? '' : 'Recover the machines if you can, because a restore wipes the volumes on their system disks. '}${adviseStarting(snapshot)}`;
  const restore =
    newest === undefined
      ? tellTenant(
          managed ? 'platform' : 'tenant',
          `${first}The cluster has no current verified backup. Look for another:`,
          TENANT_COMMANDS.listBackups(name),
        )
      : tenantActs(
          `${first}To restore the newest verified backup, and lose the changes since ${formatTime(newest.takenAt)}:`,
          TENANT_COMMANDS.restore(name, newest.id),
        );
  return managed ? withWayOutOfLoss(snapshot, restore) : restore;
}

function withWayOutOfLoss(snapshot: ClusterSnapshot, remedy: Remedy): Remedy {
  const ways = findWaysOut(snapshot);
  const way = ways.find(({ action }) => action === 'restore') ?? ways[0];
  const recover = way !== ways[0] ? 'Power-cycle the machines first, which keeps their data. ' : '';
  const start = mayBeStopped(snapshot)
    ? 'If a VM is only stopped, first start it at its provider, which keeps its data. '
    : '';
  return way === undefined
    ? tellOperators(
        remedy,
        `${start}See which actions are available:`,
        OPERATOR_COMMANDS.inspect(snapshot.cluster.name),
      )
    : withWay(remedy, way, start + recover);
}

/** Neither a restore nor a search in the cluster helps a member that a release has broken while its etcd works. */
const isReleaseToBlame = (snapshot: ClusterSnapshot, machine: MachineView, reason: RefusalReason): boolean =>
  reason === 'NoWorkingRelease' ||
  (['NotLost', 'BackupRequired', NOT_MACHINE_FAULT].includes(reason) &&
    hasBrokenRelease(snapshot, machine) &&
    !hasOutage(machine, 'etcd'));

/** Advises on an unhealthy machine whose automatic replacement is refused for `reason`. */
export function adviseOnUnreplaced(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  reason: RefusalReason,
): Remedy {
  const { name } = snapshot.cluster;
  const { hostname } = machine;
  const fix = REFUSALS[reason].remedy ?? FIX_OR_WAIT;
  if (isReleaseToBlame(snapshot, machine, reason)) {
    return adviseOnRelease(snapshot, adviseOnUpgrade(snapshot, machine, 'the kernel logs'));
  }
  if (reason === NOT_MACHINE_FAULT) {
    const look = 'Look for an admission webhook that rejects Nodes, changed RBAC rules or a broken CNI:';
    const remedy = tenantActs(look, KUBECTL_COMMANDS.listWebhooks());
    return tellOperators(remedy, 'The cause is probably inside the cluster, so the tenant must act.');
  }
  if (reason === MANAGED_BOOT_BLOCKED) {
    const cause = withWaits('The machine is booting', snapshot, machine, 'operator');
    return adviseReplacement(snapshot, machine, `${cause}. ${fix}`);
  }
  const allow = 'Fix the machine, or allow its replacement:';
  if (reason === 'Kept') {
    return adviseOnMachine(snapshot, machine, allow, ['unprotect', hostname]);
  }
  // A managed machine cannot be locked.
  if (reason === 'Locked') {
    return tenantActs(allow, TENANT_COMMANDS.unlock(name, hostname));
  }
  if (reason === 'RemediationPaused') {
    const remedy = adviseReplacement(snapshot, machine, 'Wait for the outage to end.');
    return tellOperators(
      remedy,
      'Wait for the outage to end, or inspect it:',
      OPERATOR_COMMANDS.listBreakers(),
    );
  }
  const advice =
    reason === 'NotLost' && !mayServe(snapshot)
      ? adviseOnLoss(snapshot)
      : adviseReplacement(snapshot, machine, fix);
  const ways = isManaged(snapshot, machine) ? findWaysOut(snapshot) : [];
  const way = ways.find((one) => one.machine === hostname) ?? ways.find(({ action }) => action === 'restore');
  return way === undefined ? advice : withWay(advice, way);
}
