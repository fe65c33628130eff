/** Remembers which workers people may expect to stay. A working one is not wiped for a removal that was withdrawn or refused. */
import { isDeepStrictEqual } from 'node:util';
import type { ClusterSpec } from '../../../src/domain/clusters/cluster-spec';
import {
  hasMark,
  isDeleting,
  listMachines,
  machineBehind,
  specOf,
  type ListedMachine,
  type Records,
} from '../universe/cluster-status';
import type { Machine } from '../universe/machine';

type Pools = ClusterSpec['workers'];

/** Workers that were exactly what their template asked for. */
interface Baseline {
  readonly pools: Pools;
  readonly workers: readonly ListedMachine[];
}

interface Expectation {
  readonly worker: ListedMachine;
  readonly because: string;
  /** It ends for good once this is false, or the pools change again. */
  readonly lasts: () => boolean;
  readonly pools: Pools | undefined;
}

export class Withdrawals {
  private readonly baselines = new Map<string, Baseline>();
  private readonly seenRefusals = new Set<unknown>();
  private expectations: readonly Expectation[] = [];

  constructor(private readonly records: Records) {}

  /** Call it before a person asks for a removal. */
  noteBaseline(clusterId: string): void {
    const { records } = this;
    const pools = this.poolsOf(clusterId) ?? [];
    const source = pools[0]?.source;
    const workers = listMachines(records, clusterId, 'worker');
    const where = { clusterId, finishedAt: null, kind: { in: ['create', 'update'] } };
    const isSettled =
      source?.kind === 'class' &&
      source.autoscale === undefined &&
      source.size === workers.length &&
      records.database.table('operation').find({ where }).length === 0 &&
      workers.every(
        (one) => one.ready && !isDeleting(one) && !hasMark(records, one.id, 'replace', 'keep', 'lock'),
      );
    if (isSettled) {
      this.baselines.set(clusterId, { pools, workers });
    }
  }

  /** The change may come too late for a worker that is drained or down. */
  noteChangeBack(clusterId: string): void {
    for (const worker of this.baselines.get(clusterId)?.workers ?? []) {
      const machine = machineBehind(this.records, worker);
      if (
        machine?.isUp === true &&
        machine.drain?.outcome === undefined &&
        !hasMark(this.records, worker.id, 'replace')
      ) {
        this.expectIfWanted(worker, 'its pool was changed back');
      }
    }
  }

  noteProtection(worker: ListedMachine): void {
    this.expect(worker, 'its protection or lock was accepted', () =>
      hasMark(this.records, worker.id, 'keep', 'lock'),
    );
    this.expectIfWanted(worker, 'a protection or lock withdrew its removal');
  }

  /** Call it after every change to the database. */
  update(): void {
    for (const [clusterId, { workers }] of this.baselines) {
      const failed = this.records.database
        .table('operation')
        .find({ where: { clusterId, kind: 'remediate', state: 'Failed' } });
      for (const { id, message } of failed.filter((row) => !this.seenRefusals.has(row['id']))) {
        this.seenRefusals.add(id);
        workers
          .filter(({ name }) => String(message).includes(name))
          .forEach((worker) => this.expectIfWanted(worker, 'its replacement was refused'));
      }
    }
    this.expectations = this.expectations.filter(
      ({ worker, pools, lasts }) => isDeepStrictEqual(pools, this.poolsOf(worker.clusterId)) && lasts(),
    );
  }

  whyStays({ requestId }: Machine): string | undefined {
    return this.expectations.find(({ worker }) => worker.id === requestId)?.because;
  }

  /** A worker of the baseline is wanted until it is replaced or repaired, or a person protects a newer one in its place. */
  private expectIfWanted(worker: ListedMachine, because: string): void {
    const { records } = this;
    const { pools, workers = [] } = this.baselines.get(worker.clusterId) ?? {};
    const isOriginal = ({ id }: ListedMachine): boolean => workers.some((one) => one.id === id);
    const laterRequest = { machineId: worker.id, kind: 'replace', at: { gt: new Date() } };
    const isWanted = (): boolean =>
      records.database.table('machineMark').find({ where: laterRequest }).length === 0 &&
      records.database.table('remediation').find({ where: { requestId: worker.id } }).length === 0 &&
      listMachines(records, worker.clusterId, 'worker').every(
        (one) => isOriginal(one) || !hasMark(records, one.id, 'keep', 'lock'),
      );
    if (isOriginal(worker) && isDeepStrictEqual(pools, this.poolsOf(worker.clusterId))) {
      this.expect(worker, because, isWanted);
    }
  }

  private expect(worker: ListedMachine, because: string, lasts: () => boolean): void {
    if (lasts()) {
      this.expectations = [
        ...this.expectations,
        { worker, because, lasts, pools: this.poolsOf(worker.clusterId) },
      ];
    }
  }

  private poolsOf(clusterId: string): Pools | undefined {
    return specOf(this.records, clusterId)?.workers;
  }
}
