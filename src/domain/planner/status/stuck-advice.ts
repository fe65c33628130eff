/** Words the advice about a stuck machine for the side that runs it. It names a command only if that would be accepted. */
import { formatTime } from '../../shared/format-time';
import { oncePer } from '../../shared/once-per';
import { compareVersions, minorOf, readVersion } from '../../version/parse-version';
import type { StuckObject } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineRequestView, MachineView } from '../model/cluster-snapshot';
import { mayServe } from '../observe/health/is-available';
import { MANAGED_BOOT_BLOCKED, NOT_MACHINE_FAULT } from '../remediation/replacement-rules';
import { checkMachineAction } from './check-actions';
import { adviseOnDoubtfulLoss } from './advise-on-doubtful-loss';
import { adviseStarting, mayBeStopped } from './advise-starting';
import { findWaysOut, TENANT_FLAG, type WayOut } from './ways-out';
import { isManaged } from '../observe/supply/is-run-by-platform';
import { withWaits } from '../observe/health/describe-waits';
import { BOOT_BLOCKED } from '../observe/health/unhealthy-machines';

type Advice = Pick<StuckObject, 'action' | 'operatorAction'>;

export const PLATFORM_ACTS =
  'No action needed: the platform runs this machine, and its operators see the problem.';

/** `command` follows `quorate cluster machine`. */
export function adviseOnMachine(
  snapshot: ClusterSnapshot,
  machine: { readonly setId: string },
  advice: string,
  command?: string,
): Advice {
  const text = command === undefined ? advice : `${advice} quorate cluster machine ${command}`;
  return isManaged(snapshot, machine)
    ? { action: PLATFORM_ACTS, operatorAction: command === undefined ? text : `${text} ${TENANT_FLAG}` }
    : { action: text };
}

export const adviseForcing = (
  snapshot: ClusterSnapshot,
  request: MachineRequestView,
  name: string,
  advice: string,
): Advice =>
  adviseOnMachine(
    snapshot,
    request,
    `${advice} To stop waiting:`,
    `force-delete ${snapshot.cluster.name} ${name} --reason WHY`,
  );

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

export function adviseReplacement(snapshot: ClusterSnapshot, machine: MachineView, advice: string): Advice {
  const command = `replace ${snapshot.cluster.name} ${machine.hostname} --reason WHY`;
  return mayReplace(snapshot, machine)
    ? adviseOnMachine(snapshot, machine, `${advice} To replace it:`, command)
    : adviseOnMachine(snapshot, machine, advice);
}

/** A machine reads its first config with the Talos that it booted, which knows no documents of a later version. */
export function adviseOnOlderTalos(snapshot: ClusterSnapshot, machine: MachineView): Advice | undefined {
  const { contact, talosVersion = '' } = machine.facts ?? {};
  const wanted = minorOf(snapshot.cluster.spec.talosVersion);
  const isOlder =
    readVersion(talosVersion) !== undefined && compareVersions(minorOf(talosVersion), wanted) < 0;
  const advice = `The machine booted Talos ${talosVersion}, which may not know every field of this config. Boot it from a Talos ${wanted} image, or fix the patch that it names.`;
  return contact === 'maintenance' && isOlder ? adviseOnMachine(snapshot, machine, advice) : undefined;
}

const describeWay = ({ message, command }: WayOut): string => `${message} Run: ${command}`;

export function adviseOnLoss(snapshot: ClusterSnapshot): Advice {
  const doubtful = adviseOnDoubtfulLoss(snapshot);
  if (doubtful !== undefined) {
    return { action: doubtful };
  }
  const { name, managed, backup } = snapshot.cluster;
  const { newest } = backup ?? {};
  const restore =
    newest === undefined
      ? `The cluster has no current verified backup. Look for another: quorate backup list --cluster ${name}`
      : `To restore the newest verified backup, and lose the changes since ${formatTime(newest.takenAt)}: quorate backup restore ${name} ${newest.id} --reason rebuild`;
  if (!managed) {
    return { action: `Recover the machines if you can. ${adviseStarting(snapshot)}${restore}` };
  }
  const ways = findWaysOut(snapshot);
  const way = ways.find(({ action }) => action === 'restore') ?? ways[0];
  const otherwise = `See which actions are available: quorate fleet control-plane ${name} ${TENANT_FLAG}`;
  const recover = way !== ways[0] ? 'Power-cycle the machines first, which keeps their data. ' : '';
  const start = mayBeStopped(snapshot)
    ? 'If a VM is only stopped, first start it at its provider, which keeps its data. '
    : '';
  return {
    action: adviseStarting(snapshot) + restore,
    operatorAction: start + (way === undefined ? otherwise : recover + describeWay(way)),
  };
}

const ADVICE: Readonly<Record<string, string>> = {
  TooManyUnhealthy: 'Too many machines are unhealthy to replace automatically. Look for a common cause.',
  RepairOff: 'Fix the machine, or turn on repair for its pool.',
  NotOwned: 'Fix the machine, or replace it in the template.',
  NodeStillReady: 'Fix the network path to its Talos API.',
  RetriesExhausted: 'Find out why replacements fail. The next one is possible an hour after the last.',
  RemediationPaused: 'Wait for the outage to end.',
  BackupRequired: 'Fix the machine: it holds the only copy of etcd.',
  NotLost: 'Fix the machine, and keep its data: it holds the only copy of etcd.',
  [BOOT_BLOCKED]:
    'Add the ExtensionServiceConfig, device or disk that Talos waits for, or remove what needs it from the template. To remove the last extension, write systemExtensions: [].',
  QuorumLost: 'Recover the etcd members. Removing any would lose data.',
};

/** Advises on an unhealthy machine whose automatic replacement is refused for `reason`. */
export function adviseOnUnreplaced(snapshot: ClusterSnapshot, machine: MachineView, reason: string): Advice {
  const { name } = snapshot.cluster;
  const { hostname } = machine;
  if (reason === NOT_MACHINE_FAULT) {
    const action =
      'Look for an admission webhook that rejects Nodes, changed RBAC rules or a broken CNI: kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations';
    return { action, operatorAction: 'The cause is probably inside the cluster, so the tenant must act.' };
  }
  if (reason === MANAGED_BOOT_BLOCKED) {
    const cause = withWaits('The machine is booting', snapshot, machine, 'operator');
    return adviseOnMachine(
      snapshot,
      machine,
      `${cause}. Correct the provider's image or the operator's patch.`,
    );
  }
  if (reason === 'Kept' || reason === 'Locked') {
    const command = `${reason === 'Kept' ? 'unprotect' : 'unlock'} ${name} ${hostname}`;
    return adviseOnMachine(snapshot, machine, 'Fix the machine, or allow its replacement:', command);
  }
  const advice =
    reason === 'NotLost' && !mayServe(snapshot)
      ? adviseOnLoss(snapshot)
      : adviseReplacement(
          snapshot,
          machine,
          ADVICE[reason] ?? 'Fix the machine, or wait for its replacement.',
        );
  if (reason === 'RemediationPaused') {
    return {
      ...advice,
      operatorAction: 'Wait for the outage to end, or inspect it: quorate platform breakers',
    };
  }
  const ways = isManaged(snapshot, machine) ? findWaysOut(snapshot) : [];
  const way = ways.find((one) => one.machine === hostname) ?? ways.find(({ action }) => action === 'restore');
  return way === undefined ? advice : { ...advice, operatorAction: describeWay(way) };
}
