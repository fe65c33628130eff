/** The invariants of a release or a config that has failed on a machine. */
import { breakageOfRelease } from '../universe/breakages';
import { livingCluster } from '../universe/cluster-status';
import type { Machine } from '../universe/machine';
import type { Action } from '../universe/talos-api';
import type { World } from '../universe/world';

const MINUTE = 60_000;
/** A machine that is broken for this long has exceeded every limit for a start. */
const FAILED_AFTER_MS = 30 * MINUTE;
/** How often Quorate sends a config by itself, if its rollbacks cure nothing. */
const CONFIG_ATTEMPTS = 3;

interface Trial {
  readonly machine: Machine;
  readonly version: string;
  readonly since: number;
  /** The machine was installed with the release. */
  readonly isSuccessor: boolean;
}

export class FailedChanges {
  private readonly trials: Trial[] = [];
  private readonly failures = new Set<Trial>();
  /** How many working machines got a bad config, by cluster, generation and retry. */
  private readonly badConfigs = new Map<string, number>();

  constructor(private readonly world: World) {}

  /** Call it before an action, and call the result after it. */
  watch({ kind, machine, version }: Action): () => void {
    const { now } = this.world.clock;
    const isBroken = (): boolean => machine.breakage !== undefined;
    const works = machine.service.worksSince('apiServer', now) && !isBroken();
    const isNew = !machine.isInstalled;
    if (kind === 'Upgrade' && version !== undefined && machine.isControlPlane) {
      if (works) {
        this.checkRelease(machine, version, 'works, and reboots into');
      }
      this.noteTrial({ machine, version, since: now, isSuccessor: false });
    }
    return () => {
      if (kind === 'ApplyConfig' && isNew && machine.isControlPlane) {
        this.checkRelease(machine, machine.talosVersion, 'is installed with');
        this.noteTrial({ machine, version: machine.talosVersion, since: now, isSuccessor: true });
      } else if (kind === 'ApplyConfig' && works && isBroken()) {
        this.checkConfig(machine);
      }
    };
  }

  /** Call it regularly. A release that has failed stays failed, whatever happens to its machine later. */
  noteFailures(): void {
    const { world } = this;
    const isFrozen = world.database.table('platformFreeze').rows.length > 0;
    for (const trial of this.trials) {
      const isWatched = !isFrozen && livingCluster(world, trial.machine.clusterId)?.['pause'] === null;
      if (isWatched && this.hasFailed(trial)) {
        this.failures.add(trial);
      }
    }
  }

  private noteTrial(trial: Trial): void {
    if (breakageOfRelease(trial.version) !== undefined) {
      this.trials.push(trial);
    }
  }

  /** Quorate knows of the failure once it has given the machine up, or could have known long ago. */
  private hasFailed({ machine, since, isSuccessor }: Trial): boolean {
    const { database, clock } = this.world;
    const where = { id: machine.requestId, deprovisionRequestedAt: null };
    const wasGivenUp = isSuccessor && database.table('machineRequest').find({ where }).length === 0;
    const givenUpAfterMs = (machine.wipedAt ?? clock.now) - since;
    return machine.lastFaultAt < since && givenUpAfterMs >= (wasGivenUp ? 10 * MINUTE : FAILED_AFTER_MS);
  }

  private wasSeenFailing({ machine, since }: Trial): boolean {
    return (machine.wipedAt ?? this.world.clock.now) - since >= MINUTE;
  }

  private checkRelease(machine: Machine, version: string, verb: string): void {
    const { world } = this;
    const retriedAt =
      (livingCluster(world, machine.clusterId)?.['upgradeRetriedAt'] as Date | null)?.getTime() ?? 0;
    const isOnlyMember = machine.memberId !== undefined && world.center.etcdOf(machine)?.voters.length === 1;
    const failed = this.trials.find(
      (trial) =>
        trial.machine.clusterId === machine.clusterId &&
        trial.version === version &&
        (this.failures.has(trial) ||
          this.hasFailed(trial) ||
          (isOnlyMember && trial.isSuccessor && this.wasSeenFailing(trial))) &&
        (retriedAt < trial.since || (isOnlyMember && trial.isSuccessor)),
    );
    if (failed !== undefined) {
      world.break(
        `avoidsWhatFailed: ${machine.ref} ${verb} Talos ${version}, which failed on ${failed.machine.ref}`,
      );
    }
  }

  private checkConfig({ clusterId, ref }: Machine): void {
    const { generation, upgradeRetriedAt } = livingCluster(this.world, clusterId) ?? {};
    const key = JSON.stringify([clusterId, generation, upgradeRetriedAt]);
    const count = (this.badConfigs.get(key) ?? 0) + 1;
    this.badConfigs.set(key, count);
    if (count > CONFIG_ATTEMPTS) {
      this.world.break(
        `avoidsWhatFailed: ${ref} works, and gets a config that has failed ${count - 1} times`,
      );
    }
  }
}
