/** The invariants of an operation that succeeds: the machines run what its own request changed, and that works. */
import type { ClusterSpec } from '../../../src/domain/clusters/cluster-spec';
import { TEMPLATE_KINDS } from '../../../src/modules/operations/operation.repository';
import type { Row } from '../database/match-row';
import { hasMark } from '../universe/cluster-status';
import type { Machine } from '../universe/machine';
import type { World } from '../universe/world';
import {
  configuredMachines,
  demandsOfSync,
  findUnmet,
  hasNewAuthority,
  hasNewKeys,
  hasRestoredEtcd,
  isLocked,
  requestOf,
  runsKubernetes,
  runsTalos,
  stayingMachines,
  type Demand,
} from './running-changes';

/** Longer than a server can be suspended between reading a cluster and writing its status. */
const KNOWN_MS = 2 * 60_000;

const appliesTemplate = ({ kind }: Row): boolean => TEMPLATE_KINDS.some((one) => one === kind);

export class TrueSuccesses {
  /** By operation, what its request asked for. An operation that has been judged has no entry. */
  private readonly demands = new Map<unknown, readonly Demand[]>();
  private readonly seen = new Set<unknown>();
  private operations: readonly Row[] = [];
  /** The clusters as the previous change to the database left them. */
  private clusters: readonly Row[] = [];

  constructor(private readonly world: World) {}

  /** Call it after every change to the database. */
  check(): void {
    const { database } = this.world;
    const { rows } = database.table('operation');
    for (const operation of rows === this.operations ? [] : rows) {
      const { id, state } = operation;
      if (!this.seen.has(id)) {
        this.seen.add(id);
        this.demands.set(id, this.demandsOf(operation));
      }
      const demands = this.demands.get(id);
      if (state === 'Succeeded' && demands !== undefined) {
        this.demands.delete(id);
        this.checkDemands(operation, demands);
        this.checkMembers(operation);
      }
    }
    this.operations = rows;
    this.clusters = database.table('cluster').rows;
  }

  /** `leavesNothing` judges a deletion, and a defragmentation changes nothing that a run models. */
  private demandsOf(operation: Row): Demand[] {
    const { kind, clusterId, machineId } = operation;
    switch (kind) {
      case 'rotate-ca':
        return this.demandsOfRotation(clusterId);
      case 'restore':
        return [hasRestoredEtcd(this.world)];
      case 'remediate':
        return this.demandsOfReplacement(clusterId, machineId);
      case 'repair':
        return this.demandsOfRepair(clusterId);
      default:
        return appliesTemplate(operation) ? this.demandsOfTemplate(operation) : [];
    }
  }

  private demandsOfRotation(clusterId: unknown): Demand[] {
    const [cluster] = this.world.database.table('cluster').find({ where: { id: clusterId } });
    const replacesKey = (cluster?.['caRotation'] as Row | null | undefined)?.['replaceSigningKey'] === true;
    return [
      hasNewAuthority(this.world, clusterId),
      ...(replacesKey ? [hasNewKeys(this.world, clusterId)] : []),
    ];
  }

  private demandsOfTemplate({ kind, clusterId, generation }: Row): Demand[] {
    const { database } = this.world;
    const spec = database.table('cluster').find({ where: { id: clusterId } })[0]?.['spec'] as ClusterSpec;
    const before = this.clusters.find(({ id }) => id === clusterId);
    const where = { clusterId, kind: 'upgrade-kubernetes', finishedAt: null };
    // A request that starts two operations is complete with the second.
    if (kind === 'upgrade' && database.table('operation').find({ where }).length > 0) {
      return [runsTalos(spec)];
    }
    const isRetry = before?.['generation'] === generation && kind !== 'update';
    if (isRetry) {
      return [kind === 'upgrade' ? runsTalos(spec) : runsKubernetes(spec)];
    }
    return demandsOfSync(this.world, before?.['spec'] as ClusterSpec | undefined, spec);
  }

  /** A protection withdraws a replacement. */
  private demandsOfReplacement(clusterId: unknown, machineId: unknown): Demand[] {
    const { world } = this;
    const marks = world.database.table('machineMark').find({ where: { clusterId, kind: 'replace' } });
    const old = machineId ?? marks.at(-1)?.['machineId'];
    const isMetBy = ({ requestId }: Machine): boolean =>
      requestId !== old || hasMark(world, requestId, 'keep');
    return [{ what: 'a replacement', isMetBy }];
  }

  private demandsOfRepair(clusterId: unknown): Demand[] {
    const { world } = this;
    return configuredMachines(world, clusterId)
      .filter(({ requestId }) => hasMark(world, requestId, 'reboot', 'power-cycle'))
      .map((target) => {
        const { boots } = target;
        return { what: 'a restart', isMetBy: (machine) => machine !== target || machine.boots > boots };
      });
  }

  private checkDemands({ kind, clusterId, message }: Row, demands: readonly Demand[]): void {
    const { world } = this;
    const staying = stayingMachines(world, clusterId);
    const unnamed = configuredMachines(world, clusterId).filter(
      (m) => this.isKnownToBeLeftOut(m) && !String(message).includes(m.config?.hostname ?? m.ref),
    );
    const unmet = findUnmet(demands, staying);
    const untold = kind === 'remediate' ? undefined : findUnmet(demands, unnamed);
    if (unmet !== undefined) {
      world.break(`succeedsOnlyIfRun: an operation (${kind as string}) succeeded, and ${unmet}`);
    } else if (untold !== undefined) {
      world.break(
        `succeedsOnlyIfRun: an operation (${kind as string}) succeeded with "${message as string}", which does not say that ${untold}`,
      );
    }
  }

  /** Whether it is a worker that runs pods, although it is locked or has been leaving for a while. */
  private isKnownToBeLeftOut(machine: Machine): boolean {
    const { world } = this;
    const leavingSince = requestOf(world, machine)?.['deprovisionRequestedAt'] as Date | null;
    const isLeaving = leavingSince !== null && world.clock.now - leavingSince.getTime() >= KNOWN_MS;
    return machine.readySince < Infinity && (isLeaving || isLocked(world, machine));
  }

  /** A member that broke while the template changed is the fault of that change's operation, and of no other. */
  private checkMembers(operation: Row): void {
    const { database, center } = this.world;
    const { kind, clusterId } = operation;
    const createdAt = operation['createdAt'] as Date;
    const where = { clusterId, OR: [{ finishedAt: null }, { finishedAt: { gte: createdAt } }] };
    if (!appliesTemplate(operation) && database.table('operation').find({ where }).some(appliesTemplate)) {
      return;
    }
    const broken = center.machines.find(
      (m) =>
        m.clusterId === clusterId &&
        m.exists &&
        m.memberId !== undefined &&
        m.breakage !== undefined &&
        m.brokenAt >= createdAt.getTime(),
    );
    if (broken !== undefined) {
      this.world.break(
        `succeedsOnlyIfWorking: an operation (${kind as string}) succeeded, and broke the ${broken.breakage} of ${broken.ref}`,
      );
    }
  }
}
