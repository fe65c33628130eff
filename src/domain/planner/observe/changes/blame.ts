/** The one table that decides whether a failed change is the fault of the change, or may be the tenant's. */
import { hasOutage } from '../../../machines/machine-outages';
import type { Blame } from '../../model/change-report';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import type { Symptom } from '../../model/failed-changes';
import { isOutOfSpace } from '../etcd/observe-etcd-space';
import { REBUILD_ACTOR } from '../etcd/observe-restore';
import { sharesItsFault } from '../health/observe-components';
import { isStoppedByKill, stalledControllers, webhookThatBlocks } from '../health/observe-controllers';
import { overloadedMachines } from '../health/observe-overload';
import { isManaged } from '../supply/is-run-by-platform';
import { failedRelease } from './standing-failures';

/**
 * An `outage` is a control plane that stays unready. A `machine` is a member that has failed as a successor or in an
 * upgrade in place, whose blame the cluster keeps in `failedChanges`.
 */
export type FaultKind = 'talos' | 'kubernetes' | 'config' | 'outage' | 'agents' | 'machine';

export interface Evidence {
  readonly kind: FaultKind;
  /** The machines on which the change has failed, as far as they still exist. */
  readonly failed?: readonly MachineView[];
  readonly symptom?: Symptom;
}

interface Cause {
  readonly blame: Blame;
  /** The kinds of fault that it can explain. */
  readonly explains: readonly FaultKind[];
  readonly applies: (snapshot: ClusterSnapshot, evidence: Evidence) => boolean;
}

const CHANGES = ['talos', 'kubernetes', 'config'] as const;

/** The first row that applies is the cause. If none does, the change is to blame. */
const CAUSES = {
  /** An automatic rebuild is not the tenant's, because the change may have made it necessary. */
  OwnChange: {
    blame: 'tenant',
    explains: [...CHANGES, 'outage'],
    applies: (snapshot) => hasTenantWork(snapshot),
  },
  EtcdFull: { blame: 'tenant', explains: [...CHANGES, 'outage'], applies: isOutOfSpace },
  /** Offered workers count as the tenant's, because its pods can break them. */
  TenantMachine: {
    blame: 'tenant',
    explains: CHANGES,
    applies: (snapshot, { failed = [] }) => failed.length > 0 && !failed.some((m) => isManaged(snapshot, m)),
  },
  SelfHosted: {
    blame: 'either',
    explains: [...CHANGES, 'outage', 'machine'],
    applies: ({ cluster }) => !cluster.managed,
  },
  /** The tenant's load is the likely cause, but a release or a config may need more memory too. */
  Overloaded: {
    blame: 'either',
    explains: [...CHANGES, 'outage', 'machine'],
    applies: (snapshot, { kind, symptom }) =>
      kind === 'machine' ? symptom === 'Overloaded' : overloadedMachines(snapshot).length > 0,
  },
  /** A release or a config that cuts off the webhook looks the same. */
  BlockedByWebhook: {
    blame: 'either',
    explains: [...CHANGES, 'outage'],
    applies: (snapshot) =>
      stalledControllers(snapshot).length > 0 && webhookThatBlocks(snapshot, 'leases') !== undefined,
  },
  StoppedByKill: { blame: 'either', explains: ['talos', 'kubernetes'], applies: isStoppedByKill },
  RolledBackDuringKills: {
    blame: 'either',
    explains: ['config'],
    applies: (snapshot, { symptom }) => symptom === 'RolledBack' && wasRolledBackDuringKills(snapshot),
  },
  /** The tenant can delete and reject a registered control-plane Node, or take its network plugin away. */
  NodeBlocked: {
    blame: 'either',
    explains: [...CHANGES, 'outage', 'machine'],
    applies: ({ machines }, { kind, failed = [] }) =>
      (kind === 'machine' ? failed : machines).some(lacksOnlyNode),
  },
  /** The machine may be gone or rolled back, so the cluster has kept what this table said of it. */
  RecordedOnMachine: {
    blame: 'either',
    explains: ['talos'],
    applies: ({ cluster }) => failedRelease(cluster)?.cause === 'tenant',
  },
  /** Konnectivity's agents run on workers and under the tenant's policies. */
  AgentsLost: { blame: 'either', explains: ['agents'], applies: () => true },
  /** A tenant can block a Node, and the new machine of a conversion has none. */
  NodeNotReady: {
    blame: 'either',
    explains: ['machine'],
    applies: ({ cluster }, { symptom }) => symptom === 'NotReady' && cluster.conversion === undefined,
  },
  SharedFault: {
    blame: 'either',
    explains: ['machine'],
    applies: (snapshot, { symptom, failed = [] }) =>
      symptom === 'ComponentDown' && failed.some((machine) => sharesItsFault(snapshot, machine)),
  },
  UnverifiedPatches: {
    blame: 'either',
    explains: ['machine'],
    applies: (_, { failed = [] }) => failed.some(({ newPatches }) => newPatches === 'needed'),
  },
} satisfies Record<string, Cause>;

export function findCause(snapshot: ClusterSnapshot, evidence: Evidence): { cause: string; blame: Blame } {
  const found = Object.entries<Cause>(CAUSES).find(
    ([, { explains, applies }]) => explains.includes(evidence.kind) && applies(snapshot, evidence),
  );
  return found ? { cause: found[0], blame: found[1].blame } : { cause: 'Unexplained', blame: 'change' };
}

/** Only a rollout knows whether the tenant has changed the spec since that rollout reached the cluster. */
export const blameOf = (fault: { readonly blame: Blame }, hasChanged: boolean): Blame =>
  hasChanged ? CAUSES.OwnChange.blame : fault.blame;

export const hasTenantWork = ({ cluster: { restore, caRotation } }: ClusterSnapshot): boolean =>
  caRotation !== undefined || (restore !== undefined && restore.by !== REBUILD_ACTOR);

const lacksOnlyNode = (machine: MachineView): boolean =>
  machine.role === 'control-plane' &&
  !machine.gone &&
  hasOutage(machine, 'node') &&
  (machine.history.outages?.machine ?? machine.history.outages?.pods) === undefined;

function wasRolledBackDuringKills({ machines }: ClusterSnapshot): boolean {
  const rollbacks = machines.flatMap(({ configRejection }) =>
    configRejection?.rolledBack ? configRejection : [],
  );
  return rollbacks.sort((a, b) => b.at.getTime() - a.at.getTime())[0]?.duringKills === true;
}
