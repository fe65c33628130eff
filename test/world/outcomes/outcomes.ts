/** The invariants that judge what becomes of the machines, whichever feature acts on them (docs/architecture.md). */
import type { Action } from '../universe/talos-api';
import type { World } from '../universe/world';
import { BoundedEffort } from './bounded-effort';
import { FailedChanges } from './failed-changes';
import { TrueSuccesses } from './true-successes';
import { watchWithdrawals } from './withdrawn-releases';
import { WorkingMachines } from './working-machines';

const LOOK_MS = 30_000;

export class Outcomes {
  haveFaultsEnded = false;
  private readonly working: WorkingMachines;
  private readonly failed: FailedChanges;
  private readonly effort: BoundedEffort;

  constructor(private readonly world: World) {
    this.working = new WorkingMachines(world);
    this.failed = new FailedChanges(world);
    this.effort = new BoundedEffort(world);
    const successes = new TrueSuccesses(world);
    world.onCommit.push(
      () => this.working.checkOrders(),
      () => successes.check(),
    );
    this.look();
  }

  /** Call it before an action, and call the result after it. */
  watch(action: Action): () => void {
    const { kind, machine } = action;
    if (kind === 'ApplyConfig' || kind === 'Upgrade') {
      machine.changedAt = this.world.clock.now;
      if (kind === 'Upgrade' || !machine.isInstalled) {
        machine.gotReleaseAt = machine.changedAt;
      }
    }
    this.working.checkAction(action);
    const checks = [watchWithdrawals(this.world, action), this.failed.watch(action)];
    return () => checks.forEach((check) => check());
  }

  private look(): void {
    const { database, clock } = this.world;
    for (const cluster of database.table('cluster').find({ where: { deleteRequestedAt: null } })) {
      this.working.updateFloors(cluster['id'] as string);
      if (this.haveFaultsEnded) {
        this.effort.check(cluster);
      }
    }
    this.failed.noteFailures();
    clock.after(LOOK_MS, () => this.look());
  }
}
