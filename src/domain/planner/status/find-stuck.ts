/** Finds objects that have waited too long, and suggests a safe fix for each. Uses only names that the tenant may see. */
import type { ConditionDraft } from '../../shared/condition';
import { activeMachines, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { detectQuorumLoss } from '../observe/etcd/quorum-loss';
import { awaitingWipe, isStuck, leavingMachines } from '../observe/etcd/leaving-machines';
import { lacksDiscovery, NO_DISCOVERY, WAITS_FOR_DISCOVERY } from '../observe/health/observe-discovery';
import { observeMembership } from '../observe/etcd/observe-membership';
import { blockedWork } from '../observe/changes/platform-work';
import { planRemediation } from '../remediation/plan-remediation';
import { REBUILD_ACTOR } from '../observe/etcd/observe-restore';
import { healthProblems } from '../observe/health/unhealthy-machines';
import { currentInstallFailure } from '../observe/health/observe-installation';
import type { StuckObject } from '../model/cluster-plan';
import { adviseOnUnreplaced, adviseReplacement } from './stuck-advice';
import { heldRemovals } from './stuck-drains';
import { stuckInstallations } from './stuck-installations';
import { isOverloaded } from '../observe/health/observe-overload';
import { stuckOverload } from './advise-on-overload';
import { tellTenant } from './remedies';
import { failedRollouts } from './stuck-rollouts';
import { heldRotation } from './stuck-rotation';
import { failedSuccessors } from './stuck-successors';
import type { Wait } from '../model/wait';
import { asStuck } from './causes/read-wait';
import { withoutRefusedRetries } from './halt-advice';

type Draft = Omit<StuckObject, 'forceable'>;

export function findStuck(
  snapshot: ClusterSnapshot,
  conditions: readonly ConditionDraft[],
  waiting: readonly Wait[],
): readonly StuckObject[] {
  const loss = lost(snapshot);
  const blockedMachines = unreplaced(snapshot);
  const drafts = [
    ...halfInstalled(snapshot),
    ...undiscovered(snapshot),

    // The advice on a lost quorum covers its machines, except those that a person has excluded from replacement.
    ...blockedMachines.filter(({ waitsFor }) => loss.length === 0 || ['Kept', 'Locked'].includes(waitsFor)),
  ];
  const stuck = [
    ...drafts.map((draft) => ({ ...draft, forceable: false })),

    ...stuckOverload(snapshot),

    ...stuckInstallations(snapshot),

    ...[
      ...waiting,
      ...heldRemovals(snapshot),
      ...resetting(snapshot),
      ...unwiped(snapshot),
      ...(loss.length > 0 ? loss : unsparable(snapshot)),
      ...restoring(snapshot),
      ...held(snapshot, conditions),
      ...failedRollouts(snapshot),
      ...failedSuccessors(snapshot),
      ...blocked(snapshot),
      ...heldRotation(snapshot),
      ...outdatedAgents(snapshot, conditions),
    ].flatMap((wait) => asStuck(snapshot, wait) ?? []),
  ].sort((a, b) => a.since.getTime() - b.since.getTime() || (a.name < b.name ? -1 : 1));
  return withoutRefusedRetries(snapshot, conditions, stuck);
}

function held({ cluster }: ClusterSnapshot, conditions: readonly ConditionDraft[]): Wait[] {
  const { name: on, pause, upgradeHold } = cluster;
  const condition = conditions.find(({ reason }) => reason === 'Paused');
  const holds: Wait[] = [];
  if (pause !== undefined) {
    holds.push({ on, cause: 'Resume', since: pause.at, pause });
  }
  if (condition !== undefined) {
    holds.push({ on, cause: 'ResumeUpgrade', since: upgradeHold?.at, condition });
  }
  return holds;
}

function lost(snapshot: ClusterSnapshot): Wait[] {
  const { name, deleteRequestedAt, restore } = snapshot.cluster;
  const isRestoring = restore !== undefined && restore.by !== REBUILD_ACTOR;
  const loss = deleteRequestedAt === undefined && !isRestoring ? detectQuorumLoss(snapshot) : undefined;
  return loss === undefined ? [] : [{ on: name, cause: 'Restore', ...loss }];
}

const restoring = ({ cluster: { name, restore, deleteRequestedAt } }: ClusterSnapshot): Wait[] =>
  restore === undefined || deleteRequestedAt !== undefined
    ? []
    : [{ on: name, cause: 'RestoreRunning', since: restore.at }];

function blocked(snapshot: ClusterSnapshot): Wait[] {
  const hold = snapshot.cluster.deleteRequestedAt === undefined ? blockedWork(snapshot) : undefined;
  return hold === undefined
    ? []
    : [{ on: hold.machine.hostname, cause: 'MaintenanceBlocked', since: hold.block.since, ...hold }];
}

/** Only reports the machine: it works for now, and may hold the only copy of etcd. */
function halfInstalled(snapshot: ClusterSnapshot): Draft[] {
  return activeMachines(snapshot)
    .filter(({ facts }) => facts?.lacksBootLoader === true)
    .map((machine) => ({
      kind: 'Machine',
      name: machine.hostname,
      waitsFor: 'BootLoaderMissing',
      since: machine.firstSeenAt,
      message:
        'the Talos installer failed after partitioning, so the machine boots only from its install medium',
      ...adviseReplacement(
        snapshot,
        machine,
        'Keep the medium attached until the machine is replaced, and wipe its disk before you reuse it.',
      ),
    }));
}

function undiscovered(snapshot: ClusterSnapshot): Draft[] {
  return activeMachines(snapshot).flatMap((machine) => {
    const outage = machine.history.outages?.discovery;
    return outage?.confirmed === true && lacksDiscovery(snapshot, machine)
      ? {
          kind: 'Machine',
          name: machine.hostname,
          waitsFor: WAITS_FOR_DISCOVERY,
          since: outage.since,
          message: NO_DISCOVERY,
          ...tellTenant(
            'platform',
            "A platform operator must fix the discovery service, or the machines' path to it.",
          ),
        }
      : [];
  });
}

/** Agents lack the fixes of their new image until they have restarted. */
function outdatedAgents({ cluster }: ClusterSnapshot, conditions: readonly ConditionDraft[]): Wait[] {
  const { name: on, pause, agentsOutdatedSince: since } = cluster;
  const condition = conditions.find(({ type }) => type === 'KonnectivityUpToDate');
  return condition === undefined || condition.reason === 'OutsideWindow' || pause !== undefined
    ? []
    : [{ on, cause: 'AgentRestart', since, condition }];
}

function resetting({ machines, requests }: ClusterSnapshot): Wait[] {
  const open = new Set(requests.filter((r) => r.gateOpenedAt !== undefined).map((r) => r.id));
  return machines
    .filter(
      ({ requestId = '', resetSentAt, gone }) => resetSentAt !== undefined && !gone && !open.has(requestId),
    )
    .map(({ hostname: on, resetSentAt: since }) => ({ on, cause: 'ResetNotConfirmed', since }));
}

const unwiped = (snapshot: ClusterSnapshot): Wait[] =>
  awaitingWipe(snapshot).flatMap(({ machine: { hostname: on, removal }, request }) =>
    request === undefined ? [] : { on, cause: 'NotWiped', since: removal?.leftAt, request },
  );

function unsparable(snapshot: ClusterSnapshot): Wait[] {
  const membership = observeMembership(snapshot);
  return leavingMachines(snapshot)
    .filter((departure) => !departure.handedOver && isStuck(snapshot, membership, departure))
    .map(({ machine, requestedAt: since }) => ({
      on: machine.hostname,
      cause: 'QuorumAtRisk',
      since,
      machine,
    }));
}

/** A control-plane machine whose installation or pull fails still needs the advice that protects etcd. */
const hasOwnAdvice = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  isOverloaded(machine) ||
  (machine.role === 'worker' && currentInstallFailure(snapshot, machine) !== undefined);

/** Reports machines that stay unhealthy because their replacement is refused, unless the cause has its own advice. */
function unreplaced(snapshot: ClusterSnapshot): Draft[] {
  if (snapshot.cluster.deleteRequestedAt !== undefined) {
    return [];
  }
  const overdue = snapshot.sets.flatMap((set) => healthProblems(snapshot, set)).filter((a) => a.overdue);
  if (overdue.length === 0) {
    return [];
  }
  const { refused = [], waiting } = planRemediation(snapshot);
  return overdue.flatMap(({ machine, since }) => {
    const no = refused.find(({ target }) => target === machine.hostname);
    const words =
      waiting.filter((wait) => 'message' in wait).find(({ on }) => on === machine.hostname)?.message ?? '';
    return no === undefined || hasOwnAdvice(snapshot, machine)
      ? []
      : [
          {
            kind: 'Machine',
            name: machine.hostname,
            waitsFor: no.reason,
            since,
            message: words,
            ...adviseOnUnreplaced(snapshot, machine, no.reason),
          } as const,
        ];
  });
}
