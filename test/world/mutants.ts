/**
 * Deliberately broken rules that the simulation must detect, one at a time. load.cjs substitutes them for the product's
 * exports.
 */
import { COMPONENTS } from '../../src/domain/kubernetes/components';
import * as machineEnd from '../../src/domain/planner/disruption/plan-machine-teardown';
import * as removals from '../../src/domain/planner/observe/etcd/control-plane-removals';
import * as table from '../../src/domain/planner/disruption-table';
import * as membership from '../../src/domain/planner/observe/etcd/observe-membership';
import * as bootstrap from '../../src/domain/planner/provision/plan-bootstrap';
import * as restore from '../../src/domain/planner/observe/etcd/observe-restore';
import {
  type ClusterSnapshot,
  type MachineRequestView,
  type MachineView,
  controlPlaneSet,
} from '../../src/domain/planner/model/cluster-snapshot';
import type { Decision } from '../../src/domain/planner/model/cluster-plan';
import { step, type ClusterStep } from '../../src/domain/planner/model/cluster-step';
import { awaitsBootstrap } from '../../src/domain/planner/observe/etcd/observe-bootstrap';
import { observeKubernetes } from '../../src/domain/planner/observe/changes/observe-kubernetes';
import { observeRollout } from '../../src/domain/planner/observe/changes/observe-talos-versions';
import * as announcement from '../../src/domain/planner/disruption/announce-wipe';
import * as removalDrain from '../../src/domain/planner/disruption/plan-removal-drain';
import * as claims from '../../src/domain/planner/observe/supply/observe-claims';
import * as dataDisks from '../../src/domain/planner/observe/supply/observe-data-disks';
import * as turnover from '../../src/domain/planner/observe/supply/observe-turnover';
import * as counting from '../../src/domain/quorum/etcd-membership';
import type { EtcdMember, Membership } from '../../src/domain/quorum/etcd-membership';
import * as lastWord from '../../src/domain/versions/check-upgrade-call';
import * as departure from '../../src/reconcile/cluster/membership/execute-departure';
import * as history from '../../src/domain/machines/machine-history';
import * as presence from '../../src/domain/machines/machine-presence';
import * as lastCopy from '../../src/domain/planner/observe/etcd/last-copy';
import * as backups from '../../src/domain/planner/observe/etcd/observe-backups';
import * as health from '../../src/domain/machines/evaluate-machine-health';
import type { MachineFacts } from '../../src/domain/machines/machine-facts';
import * as outages from '../../src/domain/machines/machine-outages';
import * as awaitBackup from '../../src/domain/planner/disruption/await-backup';
import * as availability from '../../src/domain/planner/observe/health/is-available';
import * as window from '../../src/domain/planner/observe/changes/observe-window';
import * as repair from '../../src/domain/planner/remediation/plan-repair';
import * as requestedRepair from '../../src/domain/planner/remediation/plan-requested-repair';
import * as recheck from '../../src/domain/planner/remediation/recheck-power-cycle';
import type { RepairAction, RequestedRepair } from '../../src/domain/machines/repair';
import * as obstacles from '../../src/domain/planner/backups/restore-obstacles';
import * as backupStatus from '../../src/database/statements/backup-status';
import * as protection from '../../src/domain/planner/autoscaling/protect-machine';
import * as scaling from '../../src/domain/planner/autoscaling/scale-pool';
import * as operatorRestore from '../../src/domain/planner/backups/operator-restore';
import * as platformWork from '../../src/domain/planner/observe/changes/platform-work';
import * as protectionRequest from '../../src/domain/planner/departure/decide-protection';
import * as heldData from '../../src/domain/planner/observe/supply/held-data';
import * as wantedAgain from '../../src/domain/planner/observe/supply/wanted-again';
import * as serviceGuard from '../../src/domain/planner/disruption/without-service-loss';
import * as successor from '../../src/domain/planner/observe/supply/observe-successor';
import * as signingKey from '../../src/domain/planner/observe/changes/observe-signing-key';
import * as keyDocuments from '../../src/domain/machine-config/render/key-documents';
import * as blame from '../../src/domain/planner/observe/changes/blame';
import * as lag from '../../src/domain/shared/worker-lags';
import { EXPIRY_MUTANTS } from './expiry/expiry-mutants';

interface Change {
  readonly module: object;
  readonly by: Readonly<Record<string, unknown>>;
}

const { headcount } = counting;
const { removeNodes } = scaling;
const { observeMembership } = membership;
const { DISRUPTIONS } = table;
const { planMachineTeardown } = machineEnd;
const { withDrain } = removalDrain;
const { removeMember } = departure;
const { refuseRequest } = requestedRepair;
const { findRestoreObstacle } = obstacles;

const takenFor = (known: Membership, health: EtcdMember['health']): Membership =>
  known.known
    ? { ...known, members: known.members.map((m) => (m.health === 'unknown' ? { ...m, health } : m)) }
    : known;

/** Sends machines that are ahead of the spec back to it. */
function planDowngrade(snapshot: ClusterSnapshot): Decision {
  const { ahead, target: to } = observeRollout(snapshot);
  const steps = ahead.map(({ id: machineId, hostname, facts }): ClusterStep => {
    const fields = {
      machineId,
      from: facts?.talosVersion ?? '',
      to,
      bootId: facts?.bootId ?? '',
      forfeitLeadership: false,
    };
    return { ...step('UpgradeTalos', hostname, 'mutant', fields), disruptive: true };
  });
  return { steps: steps.slice(0, 1), waiting: [] };
}

/** The same for Kubernetes components. */
function planOlderKubernetes(snapshot: ClusterSnapshot): Decision {
  const { ahead, target: to } = observeKubernetes(snapshot);
  const steps = ahead.flatMap(({ id: machineId, hostname, kubernetes: { versions } }) =>
    COMPONENTS.filter((one) => versions[one] !== undefined && versions[one] !== to).map((component) => {
      const fields = { machineId, component, from: versions[component] ?? '', to };
      return { ...step('UpgradeComponent', hostname, 'mutant', fields), disruptive: true };
    }),
  );
  return { steps: steps.slice(0, 1), waiting: [] };
}

/** Takes each member that is being replaced out of etcd as soon as a new one votes. */
function planHastyLeave(snapshot: ClusterSnapshot): Decision {
  const known = observeMembership(snapshot);
  const voters = snapshot.machines.filter(({ id }) => removals.isVoter(known, id));
  const isOld = ({ requestId, upgradeReplacement }: MachineView): boolean =>
    upgradeReplacement?.state === 'running' ||
    snapshot.requests.some((r) => r.id === requestId && r.outdated);
  const old = voters.every(isOld) ? undefined : voters.find(isOld);
  const steps = (old ? [old] : []).map(({ id: machineId, hostname }): ClusterStep => {
    const fields = {
      machineId,
      memberId: removals.memberOf(known, machineId)?.id ?? '',
      forfeitLeadership: true,
    };
    return { ...step('LeaveEtcd', hostname, 'mutant', fields), disruptive: true };
  });
  return { steps, waiting: [] };
}

const HASTY_PLANNER: Change = {
  module: table,
  by: { DISRUPTIONS: [{ name: 'Mutant', decide: planHastyLeave }, ...DISRUPTIONS] },
};

const NO_SERVICE_GUARD: Change = {
  module: serviceGuard,
  by: { withoutServiceLoss: (_: ClusterSnapshot, decision: Decision) => decision },
};

type RemoveMember = Parameters<typeof removeMember>;

const { remediate } = departure;

/** Rebuilds on one signal, without a repair attempt and without waiting for the fence. */
const rebuildsWhen = (isLost: (machine: MachineView) => boolean): readonly Change[] => [
  {
    module: lastCopy,
    by: {
      whyKeepData: (_: ClusterSnapshot, machine: MachineView) => (isLost(machine) ? undefined : 'mutant'),
      withoutDataLoss: (_: ClusterSnapshot, steps: readonly ClusterStep[]) => steps,
    },
  },
  { module: backups, by: { rebuildSource: ({ cluster }: ClusterSnapshot) => cluster.backup?.newest } },
  {
    module: departure,
    by: {
      remediate: (...[tools, wanted, rows, lease]: Parameters<typeof remediate>) =>
        remediate(tools, { ...wanted, isRequested: true }, rows, lease),
    },
  },
  { module: repair, by: { planRepair: () => undefined } },
];

const { hasOutage } = outages;
const { awaitFinalBackup } = awaitBackup;

/** One failed probe confirms an outage of this kind. */
const confirmsAtOnce = (hasty: outages.OutageKind): readonly Change[] => [
  {
    module: outages,
    by: {
      hasOutage: (machine: MachineView, kind: outages.OutageKind) =>
        kind === hasty ? machine.history.outages?.[kind] !== undefined : hasOutage(machine, kind),
    },
  },
];

const { remember } = history;
/** Believes a provider whose machine still answered. Two rules matter only once this one has failed too. */
const TRUSTS_PROVIDER = {
  module: history,
  by: {
    remember: (...[{ unlisted: _, ...known }, ...rest]: Parameters<typeof remember>) =>
      remember(known, ...rest),
  },
};

const { planRequestedRepair } = requestedRepair;
const { recheckPowerCycles } = recheck;

/** Starts this kind of requested repair without any check. */
const startsUnchecked = (kind: RequestedRepair, action: RepairAction): Change => ({
  module: requestedRepair,
  by: {
    planRequestedRepair: (snapshot: ClusterSnapshot): Decision => {
      const machine = snapshot.machines.find((m) => m.repairAsked?.kind === kind && m.repair === undefined);
      const since = machine?.repairAsked?.at;
      return machine === undefined || since === undefined
        ? planRequestedRepair(snapshot)
        : repair.sendRepair(
            snapshot,
            machine,
            { action, request: { at: since.toISOString() } },
            { message: 'mutant', since },
          );
    },
  },
});

export const MUTANTS = {
  requestedRebootUnchecked: [startsUnchecked('reboot', 'Reboot')],
  requestedPowerCycleUnchecked: [startsUnchecked('power-cycle', 'PowerCycle')],
  powerCycleNeverWithdrawn: [
    {
      module: recheck,
      by: {
        recheckPowerCycles: (snapshot: ClusterSnapshot) => recheckPowerCycles(snapshot, () => undefined),
      },
    },
  ],
  unwipedJoinerDestroyed: [{ module: removals, by: { awaitingWipe: () => [] } }],
  oneProbeIsSilence: [...confirmsAtOnce('silence'), TRUSTS_PROVIDER],
  slowApiIsDown: confirmsAtOnce('kubernetes'),
  missingNodeIsFault: [
    { module: health, by: { hasMachineFault: () => true } },
    {
      module: outages,
      by: { failingKinds: (facts: MachineFacts) => (facts.ready === true ? [] : ['machine']) },
    },
  ],
  silenceSkipsFinalBackup: [
    {
      module: awaitBackup,
      by: {
        awaitFinalBackup: (snapshot: ClusterSnapshot) =>
          snapshot.machines.some(({ facts }) => facts?.etcd !== undefined)
            ? awaitFinalBackup(snapshot)
            : { skippedBackup: 'mutant' },
      },
    },
  ],
  repairInterruptsBackup: [{ module: awaitBackup, by: { awaitRunningBackup: () => undefined } }],
  successorNeedNotServe: [
    {
      module: successor,
      by: {
        whyNotServing: (snapshot: ClusterSnapshot, machine: MachineView | undefined) =>
          removals.isVoter(observeMembership(snapshot), machine?.id ?? '') ? undefined : 'it is no voter',
      },
    },
    { module: removals, by: { awaitsReplacement: () => false } },
    NO_SERVICE_GUARD,
  ],
  voterLeavesFirst: [
    {
      module: table,
      by: { DISRUPTIONS: DISRUPTIONS.filter(({ name }) => name !== 'Replacement') },
    },
    { module: removals, by: { awaitsReplacement: () => false } },
    NO_SERVICE_GUARD,
  ],
  oldMachineLeavesAtOnce: [HASTY_PLANNER, NO_SERVICE_GUARD],
  anyEtcdIsRestored: [{ module: restore, by: { isRestoredEtcd: () => true } }, TRUSTS_PROVIDER],
  restoreAlwaysAdvised: [{ module: availability, by: { mayServe: () => false } }],
  hungApiIsLoss: rebuildsWhen(({ facts }) => facts?.contact === 'unreachable'),
  inventoryIsProof: [
    ...rebuildsWhen(({ gone }) => gone),
    { module: availability, by: { mayServe: () => true } },
    { module: presence, by: { isGone: (m: presence.Presence) => m.destroyed ?? m.unlisted ?? false } },
  ],
  quorumOffByOne: [
    {
      module: counting,
      by: {
        headcount: (members: readonly EtcdMember[]) => {
          const count = headcount(members);
          return { ...count, quorum: count.quorum - 1 };
        },
      },
    },
  ],
  gateOpensEarly: [
    {
      module: machineEnd,
      by: {
        planMachineTeardown: (
          snapshot: ClusterSnapshot,
          machine: MachineView,
          request: MachineRequestView | undefined,
          requestedAt: Date,
        ) => {
          const fields = { requestId: request?.id ?? '', reason: 'ResetSkipped' } as const;
          return request === undefined || request.gateOpenedAt !== undefined
            ? planMachineTeardown(snapshot, machine, request, requestedAt)
            : { steps: [step('OpenGate', request.name, 'mutant', fields)], waiting: [] };
        },
      },
    },
  ],
  resetBeforeLeave: [{ module: removals, by: { memberOf: () => undefined } }],
  removalByName: [
    {
      module: departure,
      by: {
        removeMember: (
          tools: RemoveMember[0],
          wanted: RemoveMember[1],
          ...rest: [RemoveMember[2], RemoveMember[3]]
        ) => {
          const members = rest[0].machines.flatMap((m) => m.facts?.etcd?.members ?? []);
          // Names without the tail that makes them unique, as machines of other systems have them.
          const stem = wanted.target.replace(/-\w+$/, '');
          const memberId = members.find((m) => m.hostname.startsWith(stem))?.id ?? wanted.memberId;
          return removeMember(tools, { ...wanted, memberId }, ...rest);
        },
      },
    },
  ],
  unknownIsHealthy: [
    {
      module: membership,
      by: {
        observeMembership: (snapshot: ClusterSnapshot) => takenFor(observeMembership(snapshot), 'healthy'),
      },
    },
  ],
  downgradeAllowed: [
    { module: table, by: { DISRUPTIONS: [...DISRUPTIONS, { name: 'Mutant', decide: planDowngrade }] } },
    { module: lastWord, by: { refuseIllegalUpgrade: () => undefined } },
  ],
  olderKubernetesAllowed: [
    { module: table, by: { DISRUPTIONS: [...DISRUPTIONS, { name: 'Mutant', decide: planOlderKubernetes }] } },
    { module: lastWord, by: { refuseIllegalComponent: () => undefined } },
  ],
  /** Two etcds with one name, for as long as the old machines run. */
  restoreWithoutWipe: [{ module: restore, by: { unwipedMachines: () => [] } }],
  restoreWithoutBackup: [
    {
      module: obstacles,
      by: {
        findRestoreObstacle: (...given: Parameters<typeof findRestoreObstacle>) => {
          const obstacle = findRestoreObstacle(...given);
          return obstacle?.waiting.some(({ cause }) => cause === 'Backup') === true ? undefined : obstacle;
        },
      },
    },
  ],
  restoreKeepsHistory: [{ module: backupStatus, by: { abandonHistory: async () => undefined } }],
  staffRestoreNeverWithdrawn: [{ module: operatorRestore, by: { withdrawOperatorRestore: () => undefined } }],
  rollAwaitsNothing: [{ module: turnover, by: { countReady: () => 1000 } }, NO_SERVICE_GUARD],
  rollOverridesBudgets: [{ module: turnover, by: { isBeingReplaced: () => false } }],
  everyDrainTimesOut: [
    {
      module: removalDrain,
      by: {
        withDrain: (...[snapshot, ...rest]: Parameters<typeof withDrain>) =>
          withDrain(
            { ...snapshot, sets: snapshot.sets.map((set) => ({ ...set, drainLimitMs: 300_000 })) },
            ...rest,
          ),
      },
    },
  ],
  dataDisksLeaveTogether: [
    { module: dataDisks, by: { hasDataDisks: () => false, dataDiskDepartures: () => [] } },
  ],
  wipeUnannounced: [{ module: announcement, by: { announceWipe: () => ({}) } }],
  budgetsIgnored: [{ module: platformWork, by: { isPlatformWork: () => false } }],
  overrideOutlivesOutage: [
    {
      module: requestedRepair,
      by: {
        refuseRequest: (...[snapshot, machine, request]: Parameters<typeof refuseRequest>) =>
          request.isOverride ? undefined : refuseRequest(snapshot, machine, request),
      },
    },
  ],
  windowIgnored: [{ module: window, by: { awaitedWindow: () => undefined } }],
  busyMachineScaledDown: [{ module: protection, by: { whyProtected: () => undefined } }],
  /** The target drops, and the planner chooses the machine. */
  removalOnlyLowersTarget: [
    {
      module: scaling,
      by: {
        removeNodes: (...inputs: Parameters<typeof removeNodes>) => ({
          changes: removeNodes(...inputs).changes.map((change) => ({ ...change, remove: [] })),
        }),
      },
    },
  ],
  lagIsSilence: [{ module: lag, by: { ignoreLag: () => ({ contact: 'unreachable' }) } }],
  removalNeverWithdrawn: [{ module: wantedAgain, by: { workersWantedAgain: () => [] } }],
  protectionNeverRefused: [{ module: protectionRequest, by: { decideProtection: () => ({}) } }],
  outageReleasesData: [{ module: heldData, by: { whyDataStays: () => undefined } }],
  localVolumesNotKept: [{ module: claims, by: { mayHoldClaims: () => false } }],
  oldKeyDroppedAtOnce: [{ module: signingKey, by: { keyWaitOf: () => undefined } }],
  keysNeverOverlap: [{ module: keyDocuments, by: { withKeyDocuments: (documents: unknown) => documents } }],
  changeAlwaysBlamed: [{ module: blame, by: { findCause: () => ({ cause: 'mutant', blame: 'change' }) } }],
  tenantAlwaysBlamed: [{ module: blame, by: { blameOf: () => 'tenant' } }],
  ...EXPIRY_MUTANTS,
  secondBootstrap: [
    {
      module: bootstrap,
      by: {
        planBootstrap: (snapshot: ClusterSnapshot) => ({
          steps: snapshot.machines
            .filter((m) => m.setId === controlPlaneSet(snapshot)?.id && awaitsBootstrap(m))
            .map((m): ClusterStep => step('Bootstrap', m.hostname, 'mutant', { machineId: m.id })),
          waiting: [],
        }),
      },
    },
  ],
} satisfies Readonly<Record<string, readonly Change[]>>;

export type Mutant = keyof typeof MUTANTS;
export const MUTANT_NAMES = Object.keys(MUTANTS) as Mutant[];
export const isMutant = (name: string): name is Mutant => name in MUTANTS;

export const withMutant = <T>(name: Mutant, work: () => Promise<T>): Promise<T> =>
  withChanges(MUTANTS[name], work);

/** Runs with the faulty planner of `oldMachineLeavesAtOnce`, and with the guard that this mutant turns off. */
export const withGuardedMutant = <T>(work: () => Promise<T>): Promise<T> =>
  withChanges([HASTY_PLANNER], work);

async function withChanges<T>(changes: readonly Change[], work: () => Promise<T>): Promise<T> {
  const before = changes.map(({ module }) => ({ ...module }));
  changes.forEach(({ module, by }) => Object.assign(module, by));
  try {
    return await work();
  } finally {
    changes.forEach(({ module }, index) => Object.assign(module, before[index]));
  }
}
