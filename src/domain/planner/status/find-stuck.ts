/** Finds objects that have waited too long, and suggests a safe fix for each. Uses only names that the tenant may see. */
import type { ConditionDraft } from '../../shared/condition';
import { saidAt } from '../../shared/said-at';
import type { ClusterSnapshot, MachineRequestView } from '../model/cluster-snapshot';
import { describeComponentFailure } from '../upgrades/kubernetes-condition';
import { detectQuorumLoss, describeLoss } from '../remediation/quorum-loss';
import { QUORUM_MESSAGES } from '../membership/membership-change';
import { isStuck, observeDepartures } from '../observe/observe-departures';
import { observeKubernetes } from '../observe/observe-kubernetes';
import { observeMembership } from '../observe/observe-membership';
import { observeRollout } from '../observe/observe-talos-versions';
import { isProviderOffline } from '../teardown/plan-machine-teardown';
import { currentRejection, describeRejection } from '../config/config-status';
import { planRemediation } from '../remediation/plan-remediation';
import { healthProblems } from '../remediation/unhealthy-machines';
import type { StuckObject } from '../model/cluster-plan';

/** A machine request counts as stuck after waiting this long for its provider. */
export const PROVIDER_LIMIT_MS = 15 * 60_000;
/** How long a machine may take to come back from a reset. */
export const RESET_LIMIT_MS = 2 * 60_000;

type Draft = Omit<StuckObject, 'forceable'>;

/** Returns the longest-waiting objects first. */
export function findStuck(
  snapshot: ClusterSnapshot,
  conditions: readonly ConditionDraft[],
): readonly StuckObject[] {
  const drafts = [
    ...held(snapshot, conditions),
    ...lost(snapshot),
    ...restoring(snapshot),
    ...halted(snapshot),
    ...refusing(snapshot),
    ...reverted(snapshot),
    ...resetting(snapshot),
    ...unsparable(snapshot),
    ...unreplaced(snapshot),
  ];
  return [
    ...drafts.map((draft) => ({ ...draft, forceable: false })),
    ...snapshot.requests.flatMap((r) => ofRequest(snapshot, r) ?? []),
  ].sort((a, b) => a.since.getTime() - b.since.getTime() || (a.name < b.name ? -1 : 1));
}

function held({ cluster }: ClusterSnapshot, conditions: readonly ConditionDraft[]): Draft[] {
  const { name, pause, upgradeHold } = cluster;
  const paused = conditions.find(({ reason }) => reason === 'Paused');
  return [
    ...(pause === undefined
      ? []
      : [
          {
            kind: 'Cluster',
            name,
            waitsFor: 'Resume',
            since: pause.at,
            message: `paused by ${pause.by}: ${pause.reason}`,
            action: `quorate cluster resume ${name}`,
          } as const,
        ]),
    ...(paused === undefined || upgradeHold === undefined
      ? []
      : [
          {
            kind: 'Cluster',
            name,
            waitsFor: 'ResumeUpgrade',
            since: upgradeHold.at,
            message: paused.message,
            action: `quorate cluster resume-upgrade ${name}`,
          } as const,
        ]),
  ];
}

function lost(snapshot: ClusterSnapshot): Draft[] {
  const { name, deleteRequestedAt } = snapshot.cluster;
  const loss = deleteRequestedAt === undefined ? detectQuorumLoss(snapshot) : undefined;
  return loss === undefined
    ? []
    : [
        {
          kind: 'Cluster',
          name,
          waitsFor: 'Restore',
          since: loss.since,
          message: describeLoss(loss),
          action: rebuildAction(snapshot),
        },
      ];
}

function rebuildAction({ cluster: { name, backup } }: ClusterSnapshot): string {
  const { newest } = backup ?? {};
  return newest === undefined
    ? `Bring machines back if you can; else: quorate backup list --cluster ${name}, and quorate backup restore`
    : `Bring the machines back if you can. To rebuild, and lose the changes since ${saidAt(newest.takenAt)}: quorate backup restore ${name} ${newest.id} --reason rebuild`;
}

function restoring({ cluster: { name, restore, deleteRequestedAt }, now }: ClusterSnapshot): Draft[] {
  if (
    restore === undefined ||
    deleteRequestedAt !== undefined ||
    now.getTime() - restore.at.getTime() < PROVIDER_LIMIT_MS
  ) {
    return [];
  }
  const action = `quorate cluster explain ${name} shows what it waits for.`;
  return [
    {
      kind: 'Cluster',
      name,
      waitsFor: 'RestoreRunning',
      since: restore.at,
      message: 'its restore has not finished',
      action,
    },
  ];
}

function halted(snapshot: ClusterSnapshot): Draft[] {
  const { name } = snapshot.cluster;
  const action = `Look at the machine, then: quorate cluster retry-upgrade ${name}`;
  const ofKubernetes = observeKubernetes(snapshot).failed.flatMap((machine) => {
    const { sent } = machine.kubernetes;
    const { hostname } = machine;
    return sent?.failure === undefined
      ? []
      : [
          {
            kind: 'Machine',
            name: hostname,
            waitsFor: sent.failure,
            since: sent.sentAt,
            message: `${describeComponentFailure(machine)}, and nothing else is upgraded`,
            action,
          } as const,
        ];
  });
  const ofTalos = observeRollout(snapshot).failed.flatMap(({ hostname, upgrade }) =>
    upgrade?.failure === undefined
      ? []
      : [
          {
            kind: 'Machine',
            name: hostname,
            waitsFor: upgrade.failure,
            since: upgrade.sentAt,
            message: `its upgrade to ${upgrade.target} failed, and no other machine is upgraded`,
            action,
          } as const,
        ],
  );
  return [...ofTalos, ...ofKubernetes];
}

function refusing({ machines }: ClusterSnapshot): Draft[] {
  return machines.flatMap((machine) => {
    const rejection = currentRejection(machine);
    return rejection === undefined
      ? []
      : [
          {
            kind: 'Machine',
            name: machine.hostname,
            waitsFor: 'ConfigRejected',
            since: rejection.at,
            message: `it ${describeRejection(rejection)}`,
            action: 'Mend the patch that it names, and sync the template.',
          } as const,
        ];
  });
}

function reverted({ sets, cluster: { name } }: ClusterSnapshot): Draft[] {
  const action = `Correct the patch and sync the template, or: quorate cluster retry-upgrade ${name}`;
  return sets
    .flatMap(({ revert }) => revert ?? [])
    .map(({ at: since, message }) => ({
      kind: 'Cluster',
      name,
      waitsFor: 'ConfigRolledBack',
      since,
      message,
      action,
    }));
}

/** A slow reset needs no action, because its deadline follows soon. */
function resetting({ now, machines, requests }: ClusterSnapshot): Draft[] {
  const open = new Set(requests.filter((r) => r.gateOpenedAt !== undefined).map((r) => r.id));
  return machines.flatMap(({ hostname, requestId = '', resetSentAt, gone }) =>
    resetSentAt === undefined ||
    gone ||
    open.has(requestId) ||
    now.getTime() - resetSentAt.getTime() < RESET_LIMIT_MS
      ? []
      : [
          {
            kind: 'Machine',
            name: hostname,
            waitsFor: 'ResetNotConfirmed',
            since: resetSentAt,
            message: 'it was told to wipe itself and has not come back',
            action: 'None is needed: it is given up five minutes after it was told.',
          } as const,
        ],
  );
}

function unsparable(snapshot: ClusterSnapshot): Draft[] {
  const membership = observeMembership(snapshot);
  return observeDepartures(snapshot)
    .filter((departure) => !departure.handedOver && isStuck(snapshot, membership, departure))
    .map(({ machine, requestedAt }) => ({
      kind: 'Machine',
      name: machine.hostname,
      waitsFor: 'QuorumAtRisk',
      since: requestedAt,
      message: `it is to leave, and ${QUORUM_MESSAGES.QuorumAtRisk}`,
      action: 'Bring the member back that is down, or wait until it is replaced.',
    }));
}

/** Persistently unhealthy machines whose replacement is refused. */
function unreplaced(snapshot: ClusterSnapshot): Draft[] {
  if (snapshot.cluster.deleteRequestedAt !== undefined) {
    return [];
  }
  const ripe = snapshot.sets.flatMap((set) => healthProblems(snapshot, set)).filter((a) => a.ripe);
  if (ripe.length === 0) {
    return [];
  }
  const { refused = [], waiting } = planRemediation(snapshot);
  return ripe.flatMap(({ machine, since }) => {
    const no = refused.find(({ target }) => target === machine.hostname);
    const words = waiting.find(({ on }) => on === machine.hostname)?.message ?? '';
    return no === undefined
      ? []
      : [
          {
            kind: 'Machine',
            name: machine.hostname,
            waitsFor: no.reason,
            since,
            message: words,
            action:
              (no.reason === 'NotLost' ? rebuildAction(snapshot) : ACTIONS[no.reason]) ??
              `quorate cluster explain ${snapshot.cluster.name} shows the arithmetic.`,
          } as const,
        ];
  });
}

const ACTIONS: Readonly<Record<string, string>> = {
  Kept: 'Mend the machine, or take the mark back: quorate cluster unkeep-machine',
  Locked: 'Mend the machine, or unlock it: quorate cluster unlock-machine',
  NotOwned: 'Mend the machine, or name another one in its place in the template.',
  NodeStillReady:
    'Mend the way from the platform to its Talos API; or replace it: quorate cluster remediate-machine',
  RetriesExhausted:
    'Find out why replacements fail too; then: quorate cluster remediate-machine an hour later',
  RemediationPaused: 'Wait for the outage to end. Operators can inspect it: quorate platform breakers',
  BackupRequired: 'Mend the machine: it holds all of etcd.',
  QuorumLost: 'Bring members back. Removing any would lose data.',
};

function ofRequest(snapshot: ClusterSnapshot, request: MachineRequestView): StuckObject | undefined {
  const { now, cluster } = snapshot;
  const { name, gateOpenedAt, createdAt, phase, machineId } = request;
  const isAway = isProviderOffline(request);
  const isLong = (since: Date): boolean => isAway || now.getTime() - since.getTime() >= PROVIDER_LIMIT_MS;
  const base = { kind: 'MachineRequest', name, waitsFor: 'WaitingForProvider' } as const;
  const who = isAway ? 'its provider is offline' : 'its provider takes long';
  if (gateOpenedAt !== undefined && phase !== 'Deprovisioned' && isLong(gateOpenedAt)) {
    const byWhom = isManaged(snapshot, request) ? "the platform's staff may force it" : 'it may be forced';
    return {
      ...base,
      since: gateOpenedAt,
      message: `${who}; the machine is to be destroyed`,
      action: isAway
        ? `It ends when the provider returns; ${byWhom}: quorate cluster force-end ${cluster.name} ${name}`
        : 'Wait, or ask whoever runs the provider.',
      forceable: isAway,
    };
  }
  if (gateOpenedAt !== undefined || machineId !== undefined) {
    return undefined;
  }
  if (request.givenUp) {
    const message = 'its provider cannot make this machine';
    const action = 'Ask whoever runs the provider, or sync another size.';
    return { ...base, waitsFor: 'ProvisioningFailed', since: createdAt, message, action, forceable: false };
  }
  return isLong(createdAt)
    ? {
        ...base,
        since: createdAt,
        message: `${who}; the machine is to be made`,
        action: 'Nothing is lost: it is made when the provider returns.',
        forceable: false,
      }
    : undefined;
}

const isManaged = ({ sets }: ClusterSnapshot, { setId }: MachineRequestView): boolean =>
  sets.some((set) => set.id === setId && set.sourceKind === 'managed');
