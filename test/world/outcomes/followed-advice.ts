/** The invariant that a cluster is no worse for the advice of its status. People follow advice only after the faults. */
import type { StuckObject } from '../../../src/domain/planner/model/cluster-plan';
import type { Row } from '../database/match-row';
import { STATIC_PODS } from '../universe/kubernetes-parts';
import type { World } from '../universe/world';
import { identityOf } from '../universe/world-secrets';
import { isWithdrawn } from './withdrawn-releases';
import { configuredMachines, servingComponents } from './running-changes';

/** Longer than a restore, or a failed attempt at a release and the way back. */
const OUTCOME_MS = 60 * 60_000;

interface Standing {
  /** The services that work, with `etcd` if it has a quorum. */
  readonly services: readonly string[];
  readonly restoredAt: number | undefined;
  /** How many machines a release or a patch has broken. */
  readonly broken: number;
  /** How many machines run a withdrawn release. */
  readonly withdrawn: number;
  /** Whether the status reports a halt, or anything else that the platform must end. */
  readonly alertsOperators: boolean;
}

interface Followed {
  readonly name: string;
  readonly advice: string;
  readonly at: number;
  readonly before: Standing;
}

export class FollowedAdvice {
  private followed: readonly Followed[] = [];

  constructor(private readonly world: World) {}

  /** Call it just before a person follows the advice. */
  note(name: string, advice: string): void {
    const { world } = this;
    const cluster = world.clusterNamed(name);
    world.note('--', `advised ${advice}`, name);
    if (cluster !== undefined) {
      this.followed = [
        ...this.followed,
        { name, advice, at: world.clock.now, before: this.standingOf(cluster) },
      ];
    }
  }

  /** Judges the advice that has had its time, which is all of it once the clusters have converged. */
  check(hasConverged: boolean): void {
    const { world } = this;
    const due = this.followed.filter(({ at }) => hasConverged || world.clock.now - at >= OUTCOME_MS);
    this.followed = this.followed.filter((one) => !due.includes(one));
    for (const { name, advice, before } of due) {
      const cluster = world.clusterNamed(name);
      const harm =
        cluster?.['deleteRequestedAt'] === null ? findHarm(before, this.standingOf(cluster)) : undefined;
      if (harm !== undefined) {
        world.break(`adviceDoesNoHarm: after the advised ${advice} of ${name}, ${harm}`);
      }
    }
  }

  private standingOf({ id, stuck }: Row): Standing {
    const { world } = this;
    const etcd = world.center.etcds.get(identityOf(id as string));
    const machines = configuredMachines(world, id);
    return {
      services: [...(etcd?.isAvailable === true ? ['etcd'] : []), ...servingComponents(world, id)],
      restoredAt: etcd?.restoredAt,
      broken: machines.filter(({ breakage }) => breakage !== undefined).length,
      withdrawn: machines.filter(({ talosVersion }) => isWithdrawn(world, talosVersion)).length,
      alertsOperators: (stuck as readonly StuckObject[]).some(({ actor }) => actor === 'platform'),
    };
  }
}

function findHarm(before: Standing, after: Standing): string | undefined {
  const lost = before.services.find((service) => !after.services.includes(service));
  if (lost !== undefined) {
    return `its ${lost} no longer works`;
  }
  const isServing = STATIC_PODS.every((pod) => after.services.includes(pod));
  if (before.services.includes('etcd') && after.restoredAt !== before.restoredAt && !isServing) {
    return 'its working etcd was wiped, and it still does not serve';
  }
  if (after.broken > before.broken) {
    return `${after.broken} of its machines are broken, instead of ${before.broken}`;
  }
  if (after.withdrawn > 0 && before.withdrawn === 0) {
    return 'it runs a withdrawn release';
  }
  return after.broken > 0 && before.alertsOperators && !after.alertsOperators
    ? 'a machine is still broken, and the operators are no longer asked to act'
    : undefined;
}
