/** Runs the server's job that sets a template back after an upgrade that the platform began has been given up. */
import type { CommandBus } from '@nestjs/cqrs';
import type { ClusterInspector } from '../../../src/modules/clusters/ports/cluster-inspector';
import type {
  MaintenanceRepository,
  StoppedCluster,
} from '../../../src/modules/maintenance/maintenance.repository';
import { UpgradeResets } from '../../../src/modules/maintenance/upgrade-resets';
import type { StartUpgrade } from '../../../src/modules/upgrades/start-upgrade.command';
import { STOPS } from '../../../src/domain/planner/status/condition-queries';
import type { Condition } from '../../../src/domain/shared/condition';
import type { Row } from '../database/match-row';
import type { World } from './world';

const EVERY_MS = 30_000;

const hasStopped = ({ maintenance, generation, observedGeneration, conditions }: Row): boolean =>
  (maintenance as { upgradedFrom?: { talosVersion?: string[] } } | null)?.upgradedFrom?.talosVersion?.[0] !==
    undefined &&
  observedGeneration === generation &&
  (conditions as Condition[]).some(({ type, reason }) => type === 'TalosUpToDate' && STOPS.includes(reason));

export function runUpgradeResets(
  world: World,
  inspector: ClusterInspector,
  execute: (command: StartUpgrade) => Promise<void>,
): void {
  const { clock, database } = world;
  const withStoppedUpgrade = async (): Promise<StoppedCluster[]> =>
    database
      .table('cluster')
      .rows.filter((row) => clock.now >= world.resetsAwayUntil && hasStopped(row))
      .map(({ id, tenantId, name }) => ({ clusterId: id, tenantId, cluster: name }) as StoppedCluster);
  const job = new UpgradeResets(
    { execute } as CommandBus,
    { withStoppedUpgrade } as MaintenanceRepository,
    inspector,
  );
  const schedule = (): void => void clock.after(EVERY_MS, () => void job.run().then(schedule));
  schedule();
}
