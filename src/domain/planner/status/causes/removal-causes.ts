/** Waits of a machine that is drained, wiped or replaced by another worker. */
import { counted } from '../../../shared/counted';
import { describeSet } from '../../../shared/display-labels';
import { MINUTE_MS } from '../../../shared/units';
import { listPods, blockedBy, DRAIN_LIMIT_MS } from '../../disruption/plan-drain';
import type { MachineView, ClusterSnapshot } from '../../model/cluster-snapshot';
import type { RemovalWait } from '../../model/wait';
import { describeVolumes } from '../../observe/health/describe-waits';
import { describeStranding } from '../../observe/supply/held-data';
import { isBeingReplaced } from '../../observe/supply/observe-turnover';
import { TENANT_COMMANDS } from '../advised-commands';
import { tenantActs } from '../remedies';
import { offerForce, adviseReplacement, adviseForcing, adviseOnMachine } from '../stuck-advice';
import { NOTIFY_DELAY_MS, type CauseRules, type Advised } from './cause-rule';
import { PROVIDER_LIMIT_MS } from './supply-causes';
import { isWorkerLeftToPerson, keepsMemberVolumes } from '../../observe/supply/repaired-volumes';

/** How long a machine may take to return to maintenance mode after a reset before it is reported as stuck. */
export const RESET_LIMIT_MS = 2 * MINUTE_MS;

const COPY_VOLUMES = 'Copy the data that you need from its disks.';
const NO_SURGE = 'To remove an old worker first, set maxSurge: 0';

export const REMOVAL_CAUSES: CauseRules<RemovalWait> = {
  Draining: {
    summary: "waiting to evict the Node's pods",
    tenantText: ({ drain }) => `waiting to evict ${listPods(drain)}${blockedBy(drain)}`,
    actor: 'nobody',
  },
  DrainFailing: {
    summary: 'the Kubernetes API fails or refuses the drain',
    tenantText: ({ drain }) => `cannot drain the node: ${drain.failure ?? ''}`,
    actor: 'either',
    remedy: 'Fix the admission webhook or the API server, or force the removal.',
    advise: adviseWithoutApi,
    stuck: { kind: 'Machine', after: DRAIN_LIMIT_MS, waitsFor: () => 'KubernetesApi' },
    notifyAfterMs: 0,
  },
  KubernetesApi: {
    summary: 'the drain is waiting for the Kubernetes API',
    actor: 'either',
    remedy: 'Recover the control plane, or force the removal.',
    advise: adviseWithoutApi,
    stuck: { kind: 'Machine', after: 0 },
    notifyAfterMs: NOTIFY_DELAY_MS,
  },
  DisruptionBudget: {
    summary: "a PodDisruptionBudget holds the worker's removal",
    tenantText: ({ machine, drain }, snapshot) =>
      `its ${isBeingReplaced(snapshot, machine) ? 'replacement' : 'removal'} waits${blockedBy(drain)}`,
    actor: 'tenant',
    remedy: 'Let the budget allow an eviction, or force the removal.',
    advise: ({ machine }, snapshot) =>
      offerForce(
        snapshot,
        machine,
        'Let the budget allow an eviction, or delete its pods on that Node yourself.',
      ),
    stuck: { kind: 'Machine', after: 'drainTimeout' },
    notifyAfterMs: 0,
  },
  RebootBlocked: {
    summary: "a PodDisruptionBudget or a failing drain holds the worker's reboot",
    tenantText: ({ drain }) =>
      drain.failure === undefined
        ? `its reboot waits${blockedBy(drain)}`
        : `its reboot waits, because the drain fails: ${drain.failure}`,
    actor: 'tenant',
    remedy:
      "Let the budget allow an eviction, or delete its pods on that Node yourself. To reboot regardless, set the pool's drainTimeout.",
    stuck: { kind: 'Machine', after: DRAIN_LIMIT_MS, waitsFor: () => 'DisruptionBudget' },
    notifyAfterMs: 0,
  },
  HealthCheck: {
    summary: "its removal waits for the template's health checks",
    actor: 'tenant',
    remedy: 'Make the checks pass, or force the removal.',
    advise: ({ machine }, snapshot) => offerForce(snapshot, machine, 'The removal goes on when they pass.'),
    stuck: { kind: 'Machine', after: 'drainTimeout' },
    notifyAfterMs: 0,
  },
  DataDisk: {
    summary: 'a leaving worker is down, and its data stays',
    text: ({ machine }, snapshot) => describeStranding(snapshot, machine),
    actor: 'tenant',
    remedy: 'Recover the machine, or force its removal, which deletes its data.',
    advise: ({ machine }, snapshot) =>
      offerForce(
        snapshot,
        machine,
        isWorkerLeftToPerson(snapshot, machine)
          ? COPY_VOLUMES
          : 'The removal goes on when the machine returns.',
      ),
    stuck: { kind: 'Machine', after: 0 },
    notifyAfterMs: NOTIFY_DELAY_MS,
  },
  LocalVolumes: {
    summary:
      'the replaced machine stays, because it may have claimed local volumes and its provider keeps no disks',
    actor: 'tenant',
    remedy: 'Copy the data that you need, and then force its removal.',
    advise: ({ on }, { cluster }) => ({
      ...tenantActs(
        `${COPY_VOLUMES} To delete the machine and its data now:`,
        TENANT_COMMANDS.forceDelete(cluster.name, on),
      ),
      forceable: true,
    }),
    stuck: { kind: 'Machine', after: 0, waitsFor: () => 'DataDisk' },
    notifyAfterMs: 0,
  },
  DataDiskQueue: {
    summary: 'workers that hold data go down one at a time',
    text: ({ first, isRebooting }) =>
      isRebooting
        ? `it leaves when ${first}, which also holds data, has rebooted`
        : `workers that hold data leave one at a time, and ${first} is first`,
    actor: 'nobody',
  },
  ChecksInUse: {
    summary: 'it leaves after the health checks, which a rollout is running now',
    actor: 'nobody',
  },
  ChangeBeforeRemoval: { summary: 'its removal goes on after its reboot or config change', actor: 'nobody' },
  ReturningToService: { summary: 'it returns to service first', actor: 'nobody' },
  StandIn: {
    summary: 'it stands in for a protected worker, and leaves when that is Ready again',
    actor: 'nobody',
  },
  ListingVolumes: {
    summary:
      'waiting for the Kubernetes API to list the volumes, because workers with claimed local volumes leave by stricter rules',
    actor: 'nobody',
  },
  MachineNeeded: {
    summary: 'the machine stays until others can take over',
    text: ({ why }) => `the machine works, and stays until others can take over: ${why}`,
    actor: 'nobody',
  },
  NewPool: {
    summary: "a pool's workers leave as those of another become ready",
    text: ({ pools, hasSurge }) =>
      `its workers leave as those of ${pools.map(describeSet).join(' and ')} become ready${hasSurge ? `. ${NO_SURGE} there` : ''}`,
    actor: 'nobody',
  },
  NewWorkers: {
    summary: 'each old worker leaves when a new one is ready',
    text: ({ count, areOutdated, hasSurge }) => {
      const which = areOutdated
        ? `${counted(count, 'worker has', 'workers have')} the earlier class`
        : `${counted(count, 'worker is', 'workers are')} to be replaced`;
      return `${which}, and each leaves when a new one is ready${hasSurge ? `. ${NO_SURGE}` : ''}`;
    },
    actor: 'nobody',
  },
  VolumeFailed: {
    summary: 'a volume of a new worker has failed, so no old worker leaves for it',
    text: ({ machine }, snapshot) =>
      `${describeVolumes(snapshot, machine) ?? 'a volume has failed'}, so no old worker leaves for it`,
    actor: 'tenant',
    remedy: "Choose a class that can hold the volume, or correct the volume's patch.",
    advise: () =>
      tenantActs(
        "Choose a class that can hold the volume, or correct or remove the volume's patch, and run:",
        TENANT_COMMANDS.sync(),
      ),
    stuck: { kind: 'Machine', after: 0 },
    notifyAfterMs: 0,
  },
  VolumesUnknown: {
    summary: 'its volumes could not be listed, so no old worker leaves for it',
    actor: 'tenant',
    remedy: 'Check the new worker, or replace it.',
    advise: ({ machine }, snapshot) =>
      adviseReplacement(snapshot, machine, 'Find out why Talos does not list its volumes.'),
    stuck: { kind: 'Machine', after: 0 },
    notifyAfterMs: NOTIFY_DELAY_MS,
  },
  ResetUnreachable: {
    summary: 'the machine is unreachable; the reset is skipped after five minutes',
    actor: 'nobody',
  },
  ResetNotConfirmed: {
    summary: 'the reset is not confirmed yet',
    actor: 'nobody',
    remedy: 'No action needed: the reset times out after five minutes.',
    stuck: {
      kind: 'Machine',
      after: RESET_LIMIT_MS,
      text: () => 'the machine has not come back from a reset',
    },
    notifyAfterMs: 'never',
  },
  NotWiped: {
    summary:
      'the machine must be wiped before it is destroyed: if it joined etcd just before, etcd would lose quorum',
    actor: 'either',
    remedy: 'Make the machine reachable, delete it at its provider, or force its removal.',
    advise: ({ on, request }, snapshot) =>
      adviseForcing(
        snapshot,
        request,
        on,
        snapshot.machines.some((machine) => machine.hostname === on && keepsMemberVolumes(machine))
          ? 'It is not wiped, because of its local volumes, and its removal goes on when etcd has another voter.'
          : 'Make the machine reachable, or delete it at its provider.',
      ),
    stuck: { kind: 'Machine', after: PROVIDER_LIMIT_MS },
    notifyAfterMs: 0,
  },
  ShuttingDown: { summary: 'the machine is being shut down, and keeps its disk', actor: 'nobody' },
  NodeCleanup: {
    summary: 'the Kubernetes API refuses to change or delete a Node',
    tenantText: ({ action, error }) => `cannot ${action} it yet: ${error}`,
    actor: 'tenant',
    remedy: 'Check the admission webhooks that intercept Nodes.',
    stuck: 'never',
    notifyAfterMs: NOTIFY_DELAY_MS,
  },
};

function adviseWithoutApi(
  { machine }: { readonly machine: MachineView },
  snapshot: ClusterSnapshot,
): Advised {
  const advice =
    'The removal goes on when the API accepts the drain. To remove the machine now, whatever pods it runs:';
  return {
    ...adviseOnMachine(snapshot, machine, advice, ['forceDelete', machine.hostname]),
    forceable: true,
  };
}
