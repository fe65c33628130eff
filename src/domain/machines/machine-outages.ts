/**
 * Tracks how long, and over how many probes, each part of a machine has been failing. One probe decides nothing: every
 * step that reboots, wipes or replaces a machine, or skips a backup, needs a confirmed outage.
 */
import { z } from 'zod';
import { waitsForExtension } from './boot-waits';
import { hasMachineFault, isSoundVoter, lacksNode, type MachineRole } from './evaluate-machine-health';
import type { MachineFacts } from './machine-facts';
import { findUnreadyPod } from './component-instances';
import type { Stored } from '../shared/stored';

/** The default of `MACHINE_OUTAGE_SECONDS`. A shorter outage is usually a reboot or a network problem. */
export const OUTAGE_LIMIT_MS = 2 * 60_000;
/** How many probes in a row must fail to confirm an outage, however long it has lasted. */
export const OUTAGE_PROBES = 3;

const FULL_MEMORY = 0.9;

export const Outage = z.object({
  /** When the first probe failed, moved forward by any time in which Quorate did not probe. */
  since: z.date(),
  /** The number of consecutive failed probes. */
  probes: z.number(),
  /** The outage has lasted long enough, over enough probes, to act on. */
  confirmed: z.literal(true).optional(),
});
export type Outage = Stored<typeof Outage>;

type Check = (facts: MachineFacts, role: MachineRole) => boolean;

export const isTalosDown = ({ contact }: MachineFacts): boolean =>
  contact === 'unreachable' || contact === 'foreign';

/** Neither API of the machine answers. An answer from another cluster's machine at its address does not count. */
export const isSilent = (facts: MachineFacts): boolean =>
  isTalosDown(facts) && facts.kubernetesAnswers !== true && facts.certificateFault === undefined;

/** The machine's API server is ready, whether or not its Talos API answers. */
export const servesKubernetes = ({ kubernetesReady, kubernetesServes }: MachineFacts): boolean =>
  kubernetesReady === true || kubernetesServes === true;

const CHECKS = {
  silence: isSilent,
  talos: isTalosDown,
  /** The API server is not ready. */
  serving: (facts, role) => role === 'control-plane' && !servesKubernetes(facts),
  /** The API server does not serve. Behind an unreachable Talos API, any answer counts as serving. */
  kubernetes: ({ kubernetesReady, kubernetesAnswers }, role) =>
    role === 'control-plane' && kubernetesReady !== true && kubernetesAnswers !== true,
  /** The API server is not ready and the memory is full. A machine can thrash like this without killing anything. */
  memory: ({ kubernetesReady, memoryRatio = 0 }) => kubernetesReady === false && memoryRatio >= FULL_MEMORY,
  /** A static pod that Talos has specified is not known to be ready. Stale statuses show no outage. */
  pods: (facts, role) =>
    role === 'control-plane' && facts.podStatusesStale !== true && findUnreadyPod(facts) !== undefined,
  /** The etcd member is not a voter with a leader and intact data. */
  etcd: (facts, role) => role === 'control-plane' && !isSoundVoter(facts),
  /** The etcd member has no leader, and its machine knows no other machine. */
  discovery: ({ seesOnlyItself }) => seesOnlyItself === true,
  /** Kubernetes says that the Node is not Ready, or the machine has none. A silent Talos API says nothing about it. */
  node: (facts) => facts.nodeReady === false || lacksNode(facts),
  /** The boot waits for nothing but an extension service. */
  extension: waitsForExtension,
  /** Talos did not list the machine's volumes. */
  volumes: ({ volumesUnknown }) => volumesUnknown === true,
  /** Any check fails that the cluster's users cannot make fail through Kubernetes. */
  machine: hasMachineFault,
} satisfies Readonly<Record<string, Check>>;

export type OutageKind = keyof typeof CHECKS;
export type Outages = Readonly<Partial<Record<OutageKind, Outage>>>;

/** Lists the kinds of outage that one probe shows. */
export function failingKinds(facts: MachineFacts, role: MachineRole): readonly OutageKind[] {
  // While the SideroLink server is down, a probe shows only what Quorate cannot reach, and nothing about the machine.
  const kinds =
    facts.link === 'Unknown' ? (['talos', 'etcd'] as const) : (Object.keys(CHECKS) as OutageKind[]);
  return kinds.filter((kind) => CHECKS[kind](facts, role));
}

interface ProbeTiming {
  readonly at: Date;
  /** The time since the previous probe that does not count as observed. */
  readonly unobservedMs: number;
  readonly limitMs: number;
}

/** Extends the outages that a probe still shows, and ends the others. */
export function trackOutages(
  known: Outages | undefined,
  failing: readonly OutageKind[],
  { at, unobservedMs, limitMs }: ProbeTiming,
): Outages | undefined {
  const extend = (kind: OutageKind): Outage => {
    const { since: began = at, probes: earlier = 0 } = known?.[kind] ?? {};
    const since = new Date(Math.min(at.getTime(), began.getTime() + unobservedMs));
    const probes = earlier + 1;
    const isConfirmed = probes >= OUTAGE_PROBES && at.getTime() - since.getTime() >= limitMs;
    return { since, probes, ...(isConfirmed && { confirmed: true }) };
  };
  return failing.length === 0 ? undefined : Object.fromEntries(failing.map((kind) => [kind, extend(kind)]));
}

/** An outage that lasts this long is more than a leader election or a lost probe. */
const LASTING_MS = 30_000;

/** Whether an outage is worth a warning. Acting on it needs more: it must be confirmed. */
export const isLasting = ({ since, probes, confirmed }: Outage, now: Date): boolean =>
  confirmed === true || (probes >= OUTAGE_PROBES && now.getTime() - since.getTime() >= LASTING_MS);

interface Tracked {
  readonly history: { readonly outages?: Outages };
}

/** Whether the machine has a confirmed outage of this kind. */
export const hasOutage = ({ history }: Tracked, kind: OutageKind): boolean =>
  history.outages?.[kind]?.confirmed === true;

/** Whether the machine has a confirmed outage of this kind that has lasted for at least `ms`. */
export function hasOutageFor({ history }: Tracked, kind: OutageKind, ms: number, now: Date): boolean {
  const outage = history.outages?.[kind];
  return outage?.confirmed === true && now.getTime() - outage.since.getTime() >= ms;
}
