/** Machine state kept between probes. Stored as `machines.history`; only probes write it. */
import { z } from 'zod';
import { Overlay } from '../schematic/schematic';
import { BootAge, trackBootAge } from './boot-age';
import { waitsForExtension } from './boot-waits';
import {
  ComponentRuns,
  trackRuns,
  TRIAL_MS,
  type RestartedContainers,
  type RunProbe,
} from './component-runs';
import { isDiskFull } from './disk-space';
import { advanceDisk, type DiskState } from './installation';
import type { MachineFacts } from './machine-facts';
import {
  evaluateMachineHealth,
  lacksNode,
  worksWhileBooting,
  type MachineRole,
} from './evaluate-machine-health';
import {
  failingKinds,
  isSilent,
  OUTAGE_LIMIT_MS,
  trackOutages,
  type Outages,
  Outage,
  type OutageKind,
} from './machine-outages';
import { trackOverload } from './memory-overload';
import { advanceStartup, StartupProgress } from './startup-progress';
import { word, type Stored } from '../shared/stored';

export const MachineHistory = StartupProgress.extend({
  ...BootAge.shape,
  /** The last reported etcd member ID (16 hex digits), which identifies the member while the machine is unreachable. */
  memberId: z.string().optional(),
  /** The last reported boot ID, which shows whether an unreachable machine has restarted when it returns. */
  bootId: z.string().optional(),
  /** The last reported schematic, so that the config stays stable while the machine is unreachable. */
  schematicId: z.string().optional(),
  /** The schematic with which it last finished a boot, or ran in maintenance mode. */
  bootedSchematicId: z.string().optional(),
  /** Since then, an extension service has held up its boot for as long as an outage takes to be confirmed. */
  isBootBlocked: z.literal(true).optional(),
  /** It has not finished a boot since it was seen in maintenance mode. Release 0.6 did not record this. */
  awaitsFirstBoot: z.literal(true).optional(),
  /** The board overlay of the last reported schematic, which every new image must keep. */
  overlay: Overlay.optional(),
  /** The last reported names. A patch may replace the hostname that Quorate assigned. */
  hostname: z.string().optional(),
  nodeName: z.string().optional(),
  /** The last reported ID in the discovery service, which must refuse the machine if it is abandoned. */
  nodeId: z.string().optional(),
  /** The kubelet process that was last seen with a Node, identified by `ServiceFact.since`. */
  registeredKubelet: z.string().optional(),
  /** Absent until Talos is seen on its disk, and for a machine that only earlier releases have probed. */
  disk: word<DiskState>().optional(),
  /** A worker's /var was seen full, and not with enough space since. */
  hasFullDisk: z.literal(true).optional(),
  /** When the machine was first seen healthy, or healthy but for an extension service. From then on it may hold data. */
  healthyAt: z.date().optional(),
  /** When the Talos API last recovered after a failed probe. */
  returnedAt: z.date().optional(),
  /** When its Node last appeared after a probe had found none. */
  nodeReturnedAt: z.date().optional(),
  /** When its API server was last ready again after an outage. */
  apiReturnedAt: z.date().optional(),
  /** When the first probe found both APIs unreachable. It dates other evidence; only `outages` justifies a step. */
  silentSince: z.date().optional(),
  outages: z.partialRecord(word<OutageKind>(), Outage).optional(),
  /** How long the control-plane components have run and led. */
  runs: ComponentRuns.optional(),
  /** When the machine became unhealthy; absent while healthy or unknown. */
  unhealthySince: z.date().optional(),
  /** When a probe last failed because the SideroLink server was down. Health timeouts restart from here. */
  linkOutageAt: z.date().optional(),
  /** When it was last probed after a break, as when Quorate was down or the cluster idle. */
  resumedAt: z.date().optional(),
  /** When it was last probed after its cluster had waited long for a worker. A failed step's pause is no such wait. */
  heldUpAt: z.date().optional(),
  /** When a probe with a long deadline last ended. */
  longProbeAt: z.date().optional(),
  /** When a probe last found that it had no etcd leader and knew no other machine. */
  discoveryOutageAt: z.date().optional(),
  /** When its API server last had a kube-root-ca.crt that a restore had brought back from before a CA rotation. */
  staleRootCaAt: z.date().optional(),
  /** Since when every probe of its API server has found an expired leader lease, or no konnectivity agent. */
  leaderlessSince: z.date().optional(),
  agentlessSince: z.date().optional(),
  /** When a probe last found its konnectivity server down after a kill. */
  konnectivityKilledAt: z.date().optional(),
  /** When a probe last showed that its API server lacks memory. Absent once that has ended. */
  overloadedAt: z.date().optional(),
  /** When that overload began. Absent if an earlier release found it. */
  overloadedSince: z.date().optional(),
  /** Its latest addresses, which no other machine may claim while it is unreachable. */
  addresses: z.array(z.string()).optional(),
  /** The names for which its API server serves a chain. Absent until the chain's file is seen, and after a wipe. */
  chainNames: z.array(z.string()).optional(),
  /** It answered while its provider's inventory lacked it, so the provider's word that it is absent does not count. */
  contradictsProvider: z.literal(true).optional(),
});
export type MachineHistory = Stored<typeof MachineHistory>;

/** How long a machine that contradicted its provider must be silent before the provider is believed again. */
const DISTRUST_MS = 15 * 60_000;

/** Unhealthy machines are probed every minute. A longer gap is unobserved time, or a clock change. */
const MAX_PROBE_GAP_MS = 90_000;

/** How long machines may need to reconnect once Quorate is back: to their tunnels, to discovery and to the gateway. */
export const RECONNECT_MS = 5 * 60_000;

/** Agents reconnect, and crashed controllers restart, within this time after a kill of a konnectivity server. */
export const KILL_RECOVERY_MS = 10 * 60_000;

export const hasKilledServer = ({ konnectivityKilledAt }: MachineHistory, now: Date): boolean =>
  konnectivityKilledAt !== undefined && now.getTime() - konnectivityKilledAt.getTime() < KILL_RECOVERY_MS;

/** Whether the machine was already unhealthy when it got its config, and has been ever since. */
export const hasFailedSinceConfig = (
  { unhealthySince }: MachineHistory,
  configAppliedAt: Date | undefined,
): boolean =>
  unhealthySince !== undefined && configAppliedAt !== undefined && unhealthySince <= configAppliedAt;

export interface Known {
  readonly history: MachineHistory;
  readonly facts?: MachineFacts;
  readonly factsAt?: Date;
  readonly resetSentAt?: Date;
  readonly unlisted?: true;
}

interface Restarted {
  readonly kubernetes?: { readonly restarted?: RestartedContainers | undefined } | undefined;
}

/** Each is undefined for its default. */
export interface HistoryLimits {
  /** How long an outage takes to be confirmed. */
  readonly outageLimitMs?: number | undefined;
  /** How long a control-plane component must run, and lead, before it counts as working. */
  readonly trialMs?: number | undefined;
}

/** Updates a machine's history from a probe. */
export function remember(
  { history, factsAt, facts: previous, resetSentAt, unlisted, kubernetes }: Known & Restarted,
  facts: MachineFacts,
  role: 'control-plane' | 'worker',
  at: Date,
  { outageLimitMs = OUTAGE_LIMIT_MS, trialMs = TRIAL_MS }: HistoryLimits = {},
): MachineHistory {
  const unobservedMs = Math.max(0, at.getTime() - (factsAt?.getTime() ?? 0) - MAX_PROBE_GAP_MS);
  const timing = { at, unobservedMs, limitMs: outageLimitMs };
  const outages = trackOutages(history.outages, failingKinds(facts, role), timing);
  const longProbe = rememberLongProbe(history, facts, at);
  if (facts.link === 'Unknown') {
    const { silentSince: _, outages: _earlier, ...rest } = history;
    return { ...rest, ...longProbe, ...(outages && { outages }), unhealthySince: at, linkOutageAt: at };
  }
  const memberId = facts.etcd?.memberId ?? history.memberId;
  const bootId = facts.bootId ?? history.bootId;
  const schematicId = facts.schematicId ?? history.schematicId;
  // Early in a boot a machine lists no extensions, which does not mean that its overlay is gone.
  const { overlay } = (facts.schematicId ?? '') === '' ? history : facts;
  const { status } = evaluateMachineHealth(facts, role);
  const works = status === 'True' || worksWhileBooting(facts, role);
  const healthyAt = history.healthyAt ?? (works ? at : undefined);
  const began = status === 'False' ? at : undefined;
  const known = history.unhealthySince && leaveOutUnseen(history.unhealthySince, unobservedMs, at);
  const unhealthySince = status === 'True' ? undefined : (known ?? began);
  const hasReturned = previous?.contact === 'unreachable' && facts.contact === 'configured';
  const staleRootCaAt = facts.rootCa === 'stale' ? at : history.staleRootCaAt;
  const konnectivityKilledAt =
    facts.konnectivityKilled && role === 'control-plane' ? at : history.konnectivityKilledAt;
  const returnedAt = hasReturned ? at : history.returnedAt;
  const nodeReturnedAt = lacksNode(previous) && facts.nodeReady !== undefined ? at : history.nodeReturnedAt;
  const discoveryOutageAt = facts.seesOnlyItself ? at : unhealthySince && history.discoveryOutageAt;
  // A wiped machine starts again from the first milestone.
  const isWiped = resetSentAt !== undefined && facts.contact === 'maintenance';
  const isStarting = isWiped || history.healthyAt === undefined || history.milestones !== undefined;
  const silentMs = at.getTime() - (outages?.silence?.since ?? at).getTime();
  const contradicts = !isSilent(facts) || (history.contradictsProvider === true && silentMs < DISTRUST_MS);
  return {
    ...(unlisted && contradicts && { contradictsProvider: true }),
    ...(isStarting && advanceStartup(isWiped ? {} : history, facts, role, at)),
    ...(isSilent(facts) && { silentSince: history.silentSince ?? at }),
    ...(outages && { outages }),
    ...(history.linkOutageAt && { linkOutageAt: history.linkOutageAt }),
    ...(discoveryOutageAt && { discoveryOutageAt }),
    ...(returnedAt && { returnedAt }),
    ...(nodeReturnedAt && { nodeReturnedAt }),
    ...(staleRootCaAt && { staleRootCaAt }),
    ...(konnectivityKilledAt && { konnectivityKilledAt }),
    ...(memberId !== undefined && { memberId }),
    ...(bootId !== undefined && { bootId }),
    ...(schematicId !== undefined && { schematicId }),
    ...(overlay && { overlay }),
    ...longProbe,
    ...rememberBoot(history, facts, outages),
    ...trackBootAge(history, facts, at),
    ...rememberBreak(history, factsAt, timing),
    ...rememberApiReturn(history, outages, at),
    ...rememberOverload(history, facts, outages, at),
    ...rememberNode(history, facts),
    ...rememberNodeId(history, facts),
    ...rememberDisk(history, facts),
    ...(isDiskFull(history.hasFullDisk === true, facts.diskSpace) && { hasFullDisk: true }),
    ...rememberChain(history, facts, status === 'True'),
    ...rememberOutages(history, facts, timing),
    ...rememberRuns(history, role, { facts, at, trialMs, restarted: kubernetes?.restarted }),
    ...(healthyAt && { healthyAt }),
    ...(unhealthySince && { unhealthySince }),
  };
}

/** Quorate could not act for a while, because it lagged or had no slot. That is a break too, after which work gets more time. */
export const afterUnplannedTime = (
  history: MachineHistory,
  {
    unobservedMs = 0,
    queuedMs = 0,
  }: { readonly unobservedMs?: number | undefined; readonly queuedMs?: number | undefined },
  at: Date,
): MachineHistory =>
  Math.max(unobservedMs, queuedMs) > MAX_PROBE_GAP_MS ? { ...history, resumedAt: at, heldUpAt: at } : history;

function rememberRuns(history: MachineHistory, role: MachineRole, probe: RunProbe): MachineHistory {
  const runs = role === 'control-plane' ? trackRuns(history.runs, probe) : undefined;
  return runs === undefined ? {} : { runs };
}

function rememberLongProbe(history: MachineHistory, facts: MachineFacts, at: Date): MachineHistory {
  const longProbeAt = facts.hadLongDeadline === true ? at : history.longProbeAt;
  return longProbeAt === undefined ? {} : { longProbeAt };
}

function rememberBoot(
  history: MachineHistory,
  { contact, stage, schematicId }: MachineFacts,
  outages: Outages | undefined,
): MachineHistory {
  const hasBooted = stage === 'running' || stage === 'maintenance';
  const bootedSchematicId = (hasBooted ? schematicId : undefined) ?? history.bootedSchematicId;
  const isBootBlocked = hasBooted ? undefined : (history.isBootBlocked ?? outages?.extension?.confirmed);
  const awaitsFirstBoot = contact === 'maintenance' || (stage !== 'running' && history.awaitsFirstBoot);
  return {
    ...(bootedSchematicId !== undefined && { bootedSchematicId }),
    ...(awaitsFirstBoot && { awaitsFirstBoot }),
    ...(isBootBlocked && { isBootBlocked }),
  };
}

function rememberBreak(
  history: MachineHistory,
  probedAt: Date | undefined,
  { at, unobservedMs }: { readonly at: Date; readonly unobservedMs: number },
): MachineHistory {
  const resumedAt = probedAt !== undefined && unobservedMs > 0 ? at : history.resumedAt;
  return { ...(resumedAt && { resumedAt }), ...(history.heldUpAt && { heldUpAt: history.heldUpAt }) };
}

function rememberApiReturn(history: MachineHistory, outages: Outages | undefined, at: Date): MachineHistory {
  const wasDown = history.healthyAt !== undefined && history.outages?.serving !== undefined;
  const apiReturnedAt = wasDown && outages?.serving === undefined ? at : history.apiReturnedAt;
  return apiReturnedAt === undefined ? {} : { apiReturnedAt };
}

function rememberOverload(
  history: MachineHistory,
  facts: MachineFacts,
  outages: Outages | undefined,
  at: Date,
): MachineHistory {
  const overloadedAt = trackOverload(history.overloadedAt, facts, outages, at);
  if (overloadedAt === undefined) {
    return {};
  }
  const overloadedSince = history.overloadedAt === undefined ? at : history.overloadedSince;
  return { overloadedAt, ...(overloadedSince && { overloadedSince }) };
}

function rememberOutages(
  { leaderlessSince, agentlessSince }: MachineHistory,
  { expiredLeases, lacksAgents }: MachineFacts,
  { at, unobservedMs }: { readonly at: Date; readonly unobservedMs: number },
): MachineHistory {
  return {
    ...(expiredLeases && { leaderlessSince: leaveOutUnseen(leaderlessSince ?? at, unobservedMs, at) }),
    ...(lacksAgents && { agentlessSince: leaveOutUnseen(agentlessSince ?? at, unobservedMs, at) }),
  };
}

/** Early in a boot and during a reset a machine may report a default name, which must not replace the known one. */
const hasReliableNames = ({ healthyAt }: MachineHistory, facts: MachineFacts): boolean =>
  facts.stage === 'running' ||
  waitsForExtension(facts) ||
  (facts.stage === 'booting' && healthyAt === undefined);

function rememberNode(history: MachineHistory, facts: MachineFacts): MachineHistory {
  const isReliable = hasReliableNames(history, facts);
  const { hostname = history.hostname, nodeName = history.nodeName } = isReliable ? facts : history;
  const kubelet = facts.nodeReady === undefined ? undefined : facts.services?.['kubelet']?.since;
  const registeredKubelet = kubelet ?? history.registeredKubelet;
  const { addresses } = facts.network ?? history;
  return {
    ...(addresses && { addresses }),
    ...(hostname !== undefined && { hostname }),
    ...(nodeName !== undefined && { nodeName }),
    ...(registeredKubelet !== undefined && { registeredKubelet }),
  };
}

function rememberNodeId(history: MachineHistory, facts: MachineFacts): MachineHistory {
  const nodeId = facts.nodeId ?? history.nodeId;
  return nodeId === undefined ? {} : { nodeId };
}

/**
 * Other names restart the API server. So they wait until the machine is healthy, and a name that a reboot has dropped
 * from the certificate changes nothing.
 */
function rememberChain(
  { chainNames: known }: MachineHistory,
  { contact, stage, servingChain }: MachineFacts,
  isHealthy: boolean,
): MachineHistory {
  // Early in a boot the file's partition is not mounted yet.
  if (contact === 'maintenance' || (servingChain === 'missing' && stage === 'running')) {
    return {};
  }
  const seen = typeof servingChain === 'object' && isHealthy ? servingChain.names : [];
  const chainNames = seen.some((name) => known?.includes(name) !== true) ? seen : known;
  return chainNames === undefined ? {} : { chainNames };
}

function rememberDisk(history: MachineHistory, facts: MachineFacts): MachineHistory {
  const disk = advanceDisk(history.disk, facts);
  return disk === undefined ? {} : { disk };
}

/** Moves `since` forward by the platform's downtime, during which the machine may have been healthy. */
const leaveOutUnseen = (since: Date, unobservedMs: number, at: Date): Date =>
  new Date(Math.min(at.getTime(), since.getTime() + unobservedMs));
