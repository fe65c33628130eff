/** Which machines have been unhealthy for longer than anything passes by itself, and what is wrong with each. */
import { judgeMachineHealth } from '../machine/judge-machine-health';
import type { ClusterSnapshot, MachineSetView, MachineView } from './cluster-snapshot';
import { isChangeInFlight } from './observe-config-change';
import { isIllByKubernetes } from './observe-kubernetes';
import { isUpgrading } from './observe-talos-versions';
import { currentRejection } from './config-status';
import { BRIEF_SILENCE_MS } from './plan-power-checks';

/** How long a machine that was healthy once may be unhealthy. */
export const UNHEALTHY_LIMIT_MS = 5 * 60_000;
/** How long a machine may take to become healthy for the first time. */
export const STARTUP_LIMIT_MS = 20 * 60_000;

export interface Ailment {
  readonly machine: MachineView;
  readonly since: Date;
  /** Its time is up. */
  readonly ripe: boolean;
  /** CamelCase, stable. */
  readonly reason: string;
  readonly message: string;
}

/** Of a set, those that somebody wants replaced among them; without those on their way out and those that an upgrade has taken away for a while. */
export function ailmentsOf(snapshot: ClusterSnapshot, set: MachineSetView): readonly Ailment[] {
  const leaving = new Set(
    snapshot.requests.filter((r) => r.deprovisionRequestedAt !== undefined).map((r) => r.id),
  );
  return snapshot.machines
    .filter(
      (m) =>
        m.setId === set.id &&
        !leaving.has(m.requestId ?? '') &&
        m.removal?.requestedAt === undefined &&
        !isUpgrading(m),
    )
    .flatMap((machine) => askedFor(machine, ailmentOf(snapshot, machine)) ?? []);
}

/**
 * Ill for longer than anything passes by itself, and still answering: a new Talos or another config may be its cure, and
 * whoever waited for it to be well first would wait for ever.
 */
export const isCurable = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  machine.facts?.contact === 'configured' && ailmentOf(snapshot, machine)?.ripe === true;

/** Whoever asks for another machine does not wait for the limits, and needs no illness. */
function askedFor(machine: MachineView, ailment: Ailment | undefined): Ailment | undefined {
  const asked = machine.replacementAsked;
  if (asked === undefined) {
    return ailment;
  }
  const message = `another machine was asked for: ${asked.reason}`;
  return { machine, since: asked.at, reason: 'AskedFor', message, ...ailment, ripe: true };
}

function ailmentOf(snapshot: ClusterSnapshot, machine: MachineView): Ailment | undefined {
  const { now, cluster } = snapshot;
  const { history, facts, firstSeenAt, configAppliedAt, role } = machine;
  const since = history.unhealthySince ?? configAppliedAt ?? firstSeenAt;
  if (machine.gone) {
    // An inventory alone may be wrong about a machine that is rebooting.
    const { silentSince } = history;
    const ripe =
      machine.power !== undefined ||
      silentSince === undefined ||
      now.getTime() - silentSince.getTime() >= BRIEF_SILENCE_MS;
    return { machine, since, ripe, reason: 'MachineGone', message: 'its provider no longer has it' };
  }
  if (
    facts === undefined ||
    isWaiting(machine) ||
    isIllByKubernetes(machine) ||
    isChangeInFlight(snapshot, machine)
  ) {
    return undefined;
  }
  const { status, reason, message } = judgeMachineHealth(facts, role);
  if (status !== 'False') {
    return undefined;
  }
  // Wiped for a restore, it starts up anew: what it was before says nothing.
  const { begunAt = now } = cluster.restore ?? {};
  const wasUnreachable =
    facts.contact === 'unreachable' &&
    machine.resetSentAt === undefined &&
    (configAppliedAt ?? now) < begunAt;
  const restartedAt = role === 'control-plane' && !wasUnreachable ? cluster.restore?.begunAt : undefined;
  const isNew = history.healthyAt === undefined || restartedAt !== undefined;
  const from = history.healthyAt === undefined ? (configAppliedAt ?? firstSeenAt) : since;
  // Without a control plane no worker is well: its time runs from when there was one again.
  const served = role === 'worker' ? cluster.availableSince : restartedAt;
  const began = served !== undefined && served > from ? served : from;
  const limit = isNew ? STARTUP_LIMIT_MS : UNHEALTHY_LIMIT_MS;
  const ripe = now.getTime() - began.getTime() >= limit;
  return { machine, since: began, ripe, reason, message };
}

/** Nothing is wrong with a machine that waits for us, and another machine would refuse the same config. */
function isWaiting(machine: MachineView): boolean {
  const isFresh = machine.facts?.contact === 'maintenance' && machine.configAppliedAt === undefined;
  return isFresh || currentRejection(machine) !== undefined;
}
