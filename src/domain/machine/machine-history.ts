/** What must be remembered of a machine between two looks at it. Stored as `machines.history`; only probes write it. */
import type { MachineFacts } from './machine-facts';
import { evaluateMachineHealth } from './evaluate-machine-health';

export interface MachineHistory {
  /** Its own etcd member id, as it said last: how its member is known when it does not answer. 16 hex digits. */
  readonly memberId?: string;
  /** The schematic of its image, as it said last: a config that names the image must not change when it says nothing. */
  readonly schematicId?: string;
  /** The names that it reported last. A patch may replace the hostname that Quorate assigned. */
  readonly hostname?: string;
  readonly nodeName?: string;
  /** The kubelet process that was last seen with a Node, identified by `ServiceFact.since`. */
  readonly registeredKubelet?: string;
  /** When it was first seen healthy; absent: it never was. */
  readonly healthyAt?: Date;
  /** When its Talos API last came back after a failed probe. */
  readonly returnedAt?: Date;
  /** Since when neither its Talos API nor its Kubernetes API has answered. */
  readonly silentSince?: Date;
  /** Since when it is not as it should be; absent while it is, and while nobody can tell. */
  readonly unhealthySince?: Date;
  /** When a probe last failed because of the link role. No earlier time counts against the machine. */
  readonly linkOutageAt?: Date;
}

/** Whoever is ill is looked at each minute. What is longer nobody has seen, and an hour may be a clock that was set. */
const LONGEST_LOOK_MS = 90_000;

/** What was known until now, and of when that is. */
export interface Known {
  readonly history: MachineHistory;
  readonly facts?: MachineFacts;
  readonly factsAt?: Date;
}

/** One missed probe changes nothing but the start of the clock: whoever acts on it waits for its own threshold. */
export function remember(
  { history, factsAt, facts: previous }: Known,
  facts: MachineFacts,
  role: 'control-plane' | 'worker',
  at: Date,
): MachineHistory {
  if (facts.link === 'Unknown') {
    const { silentSince: _, ...rest } = history;
    return { ...rest, unhealthySince: at, linkOutageAt: at };
  }
  const memberId = facts.etcd?.memberId ?? history.memberId;
  const schematicId = facts.schematicId ?? history.schematicId;
  const { status } = evaluateMachineHealth(facts, role);
  const healthyAt = history.healthyAt ?? (status === 'True' ? at : undefined);
  const began = status === 'False' ? at : undefined;
  const known = history.unhealthySince && leaveOutUnseen(history.unhealthySince, factsAt, at);
  const unhealthySince = status === 'True' ? undefined : (known ?? began);
  const hasReturned = previous?.contact === 'unreachable' && facts.contact === 'configured';
  const returnedAt = hasReturned ? at : history.returnedAt;
  return {
    ...(isSilent(facts) && { silentSince: history.silentSince ?? at }),
    ...(history.linkOutageAt && { linkOutageAt: history.linkOutageAt }),
    ...(returnedAt && { returnedAt }),
    ...(memberId !== undefined && { memberId }),
    ...(schematicId !== undefined && { schematicId }),
    ...rememberNode(history, facts),
    ...(healthyAt && { healthyAt }),
    ...(unhealthySince && { unhealthySince }),
  };
}

/** A machine of another cluster at its address is no answer. */
const isSilent = ({ contact, kubernetesAnswers }: MachineFacts): boolean =>
  (contact === 'unreachable' || contact === 'foreign') && kubernetesAnswers !== true;

/** Early in a boot and during a reset a machine may report a default name, which must not replace the known one. */
function rememberNode(history: MachineHistory, facts: MachineFacts): MachineHistory {
  const isReliable =
    facts.stage === 'running' || (facts.stage === 'booting' && history.healthyAt === undefined);
  const { hostname = history.hostname, nodeName = history.nodeName } = isReliable ? facts : history;
  const kubelet = facts.nodeReady === undefined ? undefined : facts.services?.['kubelet']?.since;
  const registeredKubelet = kubelet ?? history.registeredKubelet;
  return {
    ...(hostname !== undefined && { hostname }),
    ...(nodeName !== undefined && { nodeName }),
    ...(registeredKubelet !== undefined && { registeredKubelet }),
  };
}

/** While the platform was away a machine may have been well: that time does not count against it. */
function leaveOutUnseen(since: Date, lookedAt: Date | undefined, at: Date): Date {
  const unseenMs = Math.max(0, at.getTime() - (lookedAt?.getTime() ?? 0) - LONGEST_LOOK_MS);
  return new Date(Math.min(at.getTime(), since.getTime() + unseenMs));
}
