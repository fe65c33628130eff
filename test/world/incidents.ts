/**
 * The incidents of a simulation: tenant actions and faults. Each picks its target by a number, so that a scenario is plain
 * data.
 */
import { REQUESTED_REPAIRS } from '../../src/domain/machines/repair';
import type { Machine } from './universe/machine';
import { rollAtQuota } from './workers/quota';
import { rollHungPool, rollPool } from './workers/roll-pool';
import { patched, sized, withWorkers } from './universe/orders';
import { autoscale } from './workers/autoscaling';
import { DEPARTURE_INCIDENTS } from './departures/departure-incidents';
import { blockBoot } from './blocked-boot';
import { blockDiscovery, rebootWithoutDiscovery } from './discovery-outage';
import { failInstalls, failInstallsAlone } from './failed-installs';
import { HOLDS } from './holds';
import { again, lasting, type LivingCluster, type IncidentTarget } from './incident-target';
import { joinerReturnsLate } from './late-joiner';
import { MISLEADING_FAULTS } from './misleading-faults';
import { fillProvider, moveToEmptyProvider } from './placement/empty-providers';
import { loseSite } from './placement/lose-site';
import { convertClusters, drainProvider } from './placement/rollouts';
import { moveControlPlane } from './placement/move-control-plane';
import { PARTIAL_FAULTS } from './partial-faults';
import { blockUpgrade, platformMaintenance } from './platform-maintenance';
import {
  cancelRestore,
  fillEtcdDuringBackup,
  loseRestoredEtcd,
  restoreOldThenLose,
  restoreWithFullStore,
} from './restore-history';
import { faultAfterPowerCycleOrder, repairAfterFault } from './risky-repairs';
import { overridePowerCycle, staffRestore, staffRetry } from './staff-actions';
import { interruptUpgrade } from './upgrades/interrupt-upgrade';
import { patchByReplacement } from './replacements/patch-by-replacement';
import { syncBadPatch, syncBadRelease, syncLeaderPatch, syncLeaderRelease } from './outcomes/bad-changes';
import {
  abortUpgrade,
  crashApiServer,
  crashControllerManager,
  crowdProvider,
  refuseRollbacks,
  returnToRelease,
  withdrawRelease,
} from './outcomes/giving-up';
import { blockControlPlaneNodes, fillEtcd } from './rollouts/tenant-faults';
import { ageControlPlane } from './lifetimes/age-control-plane';
import { expire } from './expiry/expire';

type Happening = (simulation: IncidentTarget, luck: number) => void | Promise<void>;

const SIZES = ['xs', 's', 'm', 'l', 'xl'] as const;
const TALOS = ['1.12.6', '1.13.8', '1.13.9'] as const;
const KUBERNETES = ['1.35.2', '1.35.5', '1.36.3'] as const;
const MINUTE = 60_000;

const of = <T>(items: readonly T[], luck: number): T | undefined => items[Math.floor(luck * items.length)];

/** A machine whose loss keeps quorum, so that the cluster is expected to recover. */
function spare({ world }: IncidentTarget, luck: number): Machine | undefined {
  const { center } = world;
  return of(
    center.machines.filter((machine) => {
      const etcd = center.etcdOf(machine);
      const voters = etcd?.voters ?? [];
      const isVoter = voters.some((m) => m.machineId === machine.id);
      const left = (etcd?.connected ?? []).filter((m) => m.machineId !== machine.id).length;
      return machine.exists && (!isVoter || left > Math.floor(voters.length / 2));
    }),
    luck,
  );
}

const toSpare =
  (harm: (machine: Machine, simulation: IncidentTarget, luck: number) => void): Happening =>
  (simulation, luck) => {
    const machine = spare(simulation, luck);
    if (machine !== undefined) {
      simulation.world.note('fate', machine.config?.hostname ?? machine.ref);
      harm(machine, simulation, again(luck));
      machine.awayBecause = 'fate';
      machine.lastFaultAt = simulation.world.clock.now;
    }
  };

const toCluster =
  (
    order: (simulation: IncidentTarget, cluster: LivingCluster, luck: number) => ReturnType<Happening>,
  ): Happening =>
  (simulation, luck) => {
    const cluster = of(simulation.clusters, luck);
    return cluster && order(simulation, cluster, again(luck));
  };

const forAWhile =
  (start: (simulation: IncidentTarget) => void, end: (simulation: IncidentTarget) => void): Happening =>
  (simulation, luck) => {
    start(simulation);
    simulation.world.clock.after(MINUTE * (1 + luck * 6), () => end(simulation));
  };

const toProvider =
  (key: 'slow' | 'lies' | 'duplicates'): Happening =>
  ({ world }, luck) => {
    const faults = of([...world.agentFaults.values()], luck);
    if (faults !== undefined) {
      faults[key] = true;
      world.clock.after(5 * MINUTE, () => (faults[key] = false));
    }
  };

/** For up to 20 minutes, most or all of the servers' probes time out through their own fault. */
const slowServers: Happening = (simulation, luck) => {
  const { clock, faultRates } = simulation.world;
  const ms = MINUTE * (1 + 19 * luck);
  faultRates.laggingProbes = again(luck) < 0.5 ? 0.6 : 1;
  lasting(simulation, ms);
  clock.after(ms, () => (faultRates.laggingProbes = 0));
};

/** For up to 40 minutes, creations, upgrades and deletions wait in the queue. */
const fullQueue: Happening = (simulation, luck) => {
  simulation.world.bulkFullUntil = lasting(simulation, MINUTE * (1 + 39 * luck));
};

/** Incidents that last long, and that `draw-scenarios.ts` draws one by one. */
const EPISODES = {
  moveToEmptyProvider: toCluster(moveToEmptyProvider),
  fillProvider: toCluster(fillProvider),
  drainProvider,
  convertClusters,
  slowServers,
  fullQueue,
  patchByReplacement,
  ageControlPlane: toCluster(ageControlPlane),
  expire: toCluster(expire),
  badRelease: toCluster(syncBadRelease),
  badPatch: toCluster(syncBadPatch),
  leaderRelease: toCluster(syncLeaderRelease),
  leaderPatch: toCluster(syncLeaderPatch),
  abortUpgrade: toCluster(abortUpgrade),
  withdrawRelease: toCluster(withdrawRelease),
  returnToRelease: toCluster(returnToRelease),
  crashApiServer: toCluster(crashApiServer),
  crashControllerManager: toCluster(crashControllerManager),
  crowdProvider: toCluster(crowdProvider),
  refuseRollbacks: toCluster(refuseRollbacks),
  fillEtcd: toCluster(fillEtcd),
  blockControlPlaneNodes: toCluster(blockControlPlaneNodes),
  blockBoot,
  interruptUpgrade,
  loseSite: toCluster(loseSite),
  loseRestoredEtcd: toCluster(loseRestoredEtcd),
  cancelRestore: toCluster(cancelRestore),
  fillEtcdDuringBackup: toCluster(fillEtcdDuringBackup),
  restoreWithFullStore: toCluster(restoreWithFullStore),
  rollHungPool: toCluster(rollHungPool),
  rollAtQuota: toCluster(rollAtQuota),
  pause: toCluster(HOLDS.pause),
  freeze: toCluster(HOLDS.freeze),
  holdUpgrade: toCluster(HOLDS.holdUpgrade),
  staffRetry: toCluster(staffRetry),
  protectMachine: toCluster(HOLDS.protectMachine),
} satisfies Readonly<Record<string, Happening>>;

export const INCIDENTS = {
  ...EPISODES,
  ...DEPARTURE_INCIDENTS,
  ...PARTIAL_FAULTS,
  ...MISLEADING_FAULTS,
  resize: toCluster(({ orders }, { tenant, name }, luck) =>
    orders.change(tenant, name, (spec) => sized(spec, of(SIZES, luck) ?? 'm')),
  ),
  scaleWorkers: toCluster(({ orders }, { tenant, name }, luck) =>
    orders.change(tenant, name, (spec) => withWorkers(spec, tenant, Math.floor(luck * 3))),
  ),
  /** Sometimes asks for a downgrade, which must never happen. */
  changeTalos: toCluster(({ orders }, { tenant, name }, luck) =>
    orders.change(tenant, name, (spec) => ({ ...spec, talosVersion: of(TALOS, luck) ?? '1.13.9' })),
  ),
  /** Likewise. If the cluster's Talos is too old for that version, the tenant upgrades both. */
  changeKubernetes: toCluster(async ({ orders }, { tenant, name }, luck) => {
    const kubernetesVersion = of(KUBERNETES, luck) ?? '1.36.3';
    await orders.change(tenant, name, (spec) => ({ ...spec, kubernetesVersion }));
    if (orders.refusalOf(name)?.violations.some(({ code }) => code === 'KUBERNETES_UNSUPPORTED') === true) {
      await orders.change(tenant, name, (spec) => ({ ...spec, kubernetesVersion, talosVersion: '1.13.9' }));
    }
  }),
  changeConfig: toCluster(({ orders }, { tenant, name }, luck) =>
    orders.change(tenant, name, (spec) => patched(spec, Math.floor(luck * 100), luck > 0.4)),
  ),
  replace: toCluster(({ orders }, { tenant, name }) => orders.replace(tenant, name)),
  repair: toCluster(({ orders }, { tenant, name }, luck) =>
    orders.repair(tenant, name, of(REQUESTED_REPAIRS, again(luck)) ?? 'reboot', (all) =>
      of(all, again(again(luck))),
    ),
  ),
  repairAfterFault: toCluster(repairAfterFault),
  faultAfterPowerCycleOrder: toCluster(faultAfterPowerCycleOrder),
  joinerReturnsLate: toCluster(joinerReturnsLate),
  defragment: toCluster(({ orders }, { tenant, name }) => orders.defragment(tenant, name)),
  platformMaintenance: toCluster(platformMaintenance),
  blockUpgrade: toCluster(blockUpgrade),
  staffRestore: toCluster(staffRestore),
  overridePowerCycle: toCluster(overridePowerCycle),
  autoscale: toCluster(autoscale),
  rollPool: toCluster(rollPool),
  move: toCluster(moveControlPlane),
  badConfig: toCluster(({ orders }, { tenant, name }) =>
    orders.change(tenant, name, (spec) => ({
      ...spec,
      patches: [
        { name: 'bad', content: 'cluster: {apiServer: {extraArgs: {feature-gates: NoSuchGate=true}}}' },
      ],
    })),
  ),
  retryUpgrade: toCluster(({ orders }, { tenant, name }) => orders.retryUpgrade(tenant, name)),
  rotateCa: toCluster(({ orders }, { tenant, name }) => orders.rotateCa(tenant, name)),
  rotateIdentity: toCluster(({ orders }, { tenant, name }) => orders.rotateCa(tenant, name, true)),
  rotateKeys: toCluster(({ orders }, { tenant, name }, luck) =>
    orders.rotateCa(tenant, name, luck < 0.5, true),
  ),
  delete: toCluster(({ orders }, { tenant, name }) => orders.delete(tenant, name)),

  /** A restore on request, whatever the cluster's state. */
  restore: toCluster(({ orders }, { tenant, name }) => orders.restore(tenant, name)),
  restoreOldThenLose: toCluster(restoreOldThenLose),
  /** Loses quorum. A single-machine control plane is rebuilt automatically; larger ones need a requested restore. */
  loseControlPlane: ({ world, clusters, orders }, luck) => {
    const backedUp = world.database.table('cluster').rows.filter((row) => row['backup'] !== null);
    const lost = of(backedUp, luck);
    const owner = clusters.find(({ name }) => name === lost?.['name']);
    if (lost === undefined || owner === undefined) {
      return;
    }
    const machines = world.center.machines.filter(
      (m) => m.exists && m.clusterId === lost['id'] && m.isControlPlane,
    );
    const most = Math.floor(machines.length / 2) + 1;
    for (const machine of machines.slice(0, again(luck) < 0.5 ? most : machines.length)) {
      world.note('fate', machine.config?.hostname ?? machine.ref);
      machine.exists = false;
      machine.awayBecause = 'fate';
      machine.lastFaultAt = world.clock.now;
    }
    if (machines.length > 1) {
      world.clock.after(20 * MINUTE, () => void orders.restore(owner.tenant, owner.name));
    }
  },

  destroyMachine: toSpare((machine) => (machine.exists = false)),
  hangMachine: toSpare((machine) => (machine.isHung = true)),
  /** It stops, and comes back by itself. */
  rebootMachine: toSpare((machine, _simulation, luck) => machine.reboot('fate', MINUTE * (0.5 + luck * 8))),
  cutFromPlatform: toSpare((machine, { world }, luck) => {
    machine.cutFromPlatformUntil = world.clock.now + MINUTE * (0.5 + luck * 8);
  }),
  cutFromPeers: toSpare((machine, { world }, luck) => {
    machine.cutFromPeersUntil = world.clock.now + MINUTE * (0.5 + luck * 8);
  }),
  raiseAlarm: toSpare((machine, { world }, luck) => {
    machine.hasAlarmUntil = world.clock.now + MINUTE * luck * 4;
  }),

  providerAway: ({ world }, luck) => {
    const faults = of([...world.agentFaults.values()], luck);
    if (faults !== undefined) {
      faults.awayUntil = world.clock.now + MINUTE * (1 + again(luck) * 5);
    }
  },
  providerFails: ({ world }, luck) => {
    const faults = of([...world.agentFaults.values()], luck);
    if (faults !== undefined) {
      faults.failingUntil = world.clock.now + MINUTE * (1 + again(luck) * 5);
    }
  },
  providerSlow: toProvider('slow'),
  providerLies: toProvider('lies'),
  providerDuplicates: toProvider('duplicates'),

  slowLearners: forAWhile(
    ({ world }) => (world.center.learnerMs = 3 * MINUTE),
    ({ world }) => (world.center.learnerMs = 10_000),
  ),
  blockDiscovery,
  rebootWithoutDiscovery,
  failInstalls,
  failInstallsAlone,
  discoveryAway: forAWhile(
    ({ world }) => (world.center.isDiscoveryAway = true),
    ({ world }) => (world.center.isDiscoveryAway = false),
  ),
  slowCalls: forAWhile(
    ({ world }) => (world.faultRates.slowCalls = true),
    ({ world }) => (world.faultRates.slowCalls = false),
  ),
  lostAnswers: forAWhile(
    ({ world }) => (world.faultRates.lostAnswers = 0.2),
    ({ world }) => (world.faultRates.lostAnswers = 0),
  ),
  rollbacks: forAWhile(
    ({ world }) => (world.faultRates.rollbacks = 0.5),
    ({ world }) => (world.faultRates.rollbacks = 0),
  ),
  lateParts: forAWhile(
    ({ world }) => (world.faultRates.lateParts = 0.5),
    ({ world }) => (world.faultRates.lateParts = 0),
  ),
  deaths: forAWhile(
    ({ world }) => (world.crashRates.deaths = 0.01),
    ({ world }) => (world.crashRates.deaths = 0),
  ),
  freezes: forAWhile(
    ({ world }) => (world.crashRates.freezes = 0.01),
    ({ world }) => (world.crashRates.freezes = 0),
  ),
  conflicts: forAWhile(
    ({ world }) => (world.faultRates.conflicts = 0.02),
    ({ world }) => (world.faultRates.conflicts = 0),
  ),
} satisfies Readonly<Record<string, Happening>>;

export type IncidentKind = keyof typeof INCIDENTS;

export interface Incident {
  readonly at: number;
  readonly kind: IncidentKind;
  /** In [0, 1): selects the target and severity. */
  readonly luck: number;
}

/** Incidents that time a fault against a step of the platform. */
export const RACES = ['repairAfterFault', 'faultAfterPowerCycleOrder', 'joinerReturnsLate'] as const;
/** Incidents in which the platform or its operator acts against a safeguard. */
export const PRESSURES = ['blockUpgrade', 'staffRestore', 'overridePowerCycle'] as const;
/** Kubernetes upgrades, incidents that need a backup, and CA rotations are drawn separately. */
export const TROUBLES = (Object.keys(INCIDENTS) as IncidentKind[]).filter(
  (kind) =>
    !(kind in EPISODES) &&
    !(kind in DEPARTURE_INCIDENTS) &&
    !(kind in PARTIAL_FAULTS) &&
    !(kind in MISLEADING_FAULTS) &&
    ![
      'changeKubernetes',
      'crowdProvider',
      'refuseRollbacks',
      'lateParts',
      'loseControlPlane',
      'restore',
      'restoreOldThenLose',
      'rotateCa',
      'rotateIdentity',
      'rotateKeys',
      'badConfig',
      'repair',
      'defragment',
      'platformMaintenance',
      'autoscale',
      'rollPool',
      'move',
      'blockDiscovery',
      'rebootWithoutDiscovery',
      'failInstalls',
      'failInstallsAlone',
      ...RACES,
      ...PRESSURES,
    ].includes(kind),
);
