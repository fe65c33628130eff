/** The invariants of clusters that nobody touches, judged by their simulated machines. */
import { nextOpening, type MaintenanceWindow } from '../../../src/domain/clusters/maintenance-window';
import { RENEWAL_ANNOUNCED } from '../../../src/domain/maintenance/planned-renewal';
import { DAY_MS, HOUR_MS } from '../../../src/domain/shared/units';
import { incidentsOf } from '../incident-invariant';
import type { IncidentTarget } from '../incident-target';
import type { Row } from '../database/match-row';
import type { Machine } from '../universe/machine';
import { MOST_SKEW_MS } from '../universe/world';

export interface Expectation {
  /** How often each cluster's members reboot in all, and how often new ones take over, in the clusters' order. */
  readonly renewals: readonly { readonly reboots: number; readonly replacements: number }[];
  /** Talos may restart the components, but only while this incident is open. Without it, none may open. */
  readonly alert?: 'tenant-action' | 'operator-action' | undefined;
}

interface Seen {
  readonly boots: number;
  readonly restartedByTalosAt: number | undefined;
}

export class RenewalWatch {
  private readonly seen = new Map<Machine, Seen>();
  private readonly counts;
  /** By cluster, the incidents that were open at the previous check. */
  private readonly incidents = new Map<string, readonly string[]>();
  private readonly announcedAt = new Map<string, number>();

  constructor(
    private readonly simulation: IncidentTarget,
    private readonly window: MaintenanceWindow | undefined,
    private readonly expectation: Expectation,
  ) {
    this.counts = simulation.clusters.map(() => ({ reboots: 0, replacements: 0 }));
    simulation.world.center.machines.forEach((machine) => this.remember(machine));
  }

  check(): void {
    const { world, clusters } = this.simulation;
    clusters.forEach(({ name }, index) => {
      const cluster = world.clusterNamed(name) as Row;
      this.noteAnnouncement(cluster);
      const members = world.center.machines.filter(
        (m) => m.clusterId === cluster['id'] && m.servingSince < Infinity,
      );
      for (const machine of members) {
        this.checkMachine(name, machine, this.counts[index]!);
        this.remember(machine);
      }
      const open = incidentsOf(world, cluster).filter((incident) => incident.endsWith('-action'));
      if (open.length > 0 && this.expectation.alert === undefined) {
        world.break(`alertsOnlyIfLate: ${name}: ${JSON.stringify(cluster['stuck'])}`);
      }
      this.incidents.set(name, open);
    });
  }

  checkEnd(): void {
    const [counts, expected] = [this.counts, this.expectation.renewals].map((one) => JSON.stringify(one));
    if (counts !== expected) {
      this.simulation.world.break(`renewsAsExpected: ${counts} instead of ${expected}`);
    }
  }

  private checkMachine(
    name: string,
    machine: Machine,
    count: { reboots: number; replacements: number },
  ): void {
    const { world } = this.simulation;
    const { alert } = this.expectation;
    const before = this.seen.get(machine);
    const isAlerted = alert !== undefined && this.incidents.get(name)?.includes(alert) === true;
    if (machine.restartedByTalosAt !== before?.restartedByTalosAt && !isAlerted) {
      world.break(`expiresNothingUnnoticed: Talos restarted the components of ${machine.ref}`);
    }
    if (machine.boots === before?.boots) {
      return;
    }
    count[before === undefined ? 'replacements' : 'reboots'] += 1;
    if (!this.wasOpenRecently()) {
      world.break(`renewsInWindow: ${machine.ref} booted outside the maintenance window`);
    }
    if (world.clock.now - (this.announcedAt.get(name) ?? Infinity) < DAY_MS - 2 * MOST_SKEW_MS) {
      world.break(`announcesRenewal: ${machine.ref} booted without a day's notice`);
    }
  }

  /** Equal events share a row, and each announcement has its own dates. */
  private noteAnnouncement(cluster: Row): void {
    const where = { clusterId: cluster['id'], reason: RENEWAL_ANNOUNCED };
    const { world } = this.simulation;
    const events = world.database.table('event').find({ where });
    const latest = events.at(-1)?.['lastAt'] as Date | undefined;
    if (latest !== undefined) {
      this.announcedAt.set(cluster['name'] as string, latest.getTime());
    }
  }

  /** The machine in progress finishes after the window has closed. */
  private wasOpenRecently(): boolean {
    const { now } = this.simulation.world.clock;
    return (
      this.window === undefined ||
      nextOpening(this.window, new Date(now - HOUR_MS / 2)).opensAt.getTime() <= now
    );
  }

  private remember(machine: Machine): void {
    this.seen.set(machine, { boots: machine.boots, restartedByTalosAt: machine.restartedByTalosAt });
  }
}
