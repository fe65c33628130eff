/** Queues each control plane once per interval, and collects the queued ones in batches. */
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { advanceMonitor } from '../../domain/monitoring/derive-sample';
import { floorTo } from '../../domain/monitoring/samples';
import type { CollectedState, CollectionRepository, StoredState } from './collection.repository';
import type { ControlPlaneRepository } from './control-plane.repository';
import type { ControlPlane, ControlPlaneScraper } from './control-planes';
import { ignoreLag } from '../../domain/shared/worker-lags';

export interface CollectionJob {
  /** The start of the interval, in milliseconds since the epoch. */
  readonly slot: number;
  readonly clusterIds: readonly string[];
}

export interface CollectorParts {
  readonly repository: CollectionRepository;
  readonly planes: ControlPlaneRepository;
  readonly scraper: Pick<ControlPlaneScraper, 'scrape'>;
  readonly enqueue: (jobs: readonly CollectionJob[]) => Promise<void>;
  readonly intervalMs: number;
  readonly now: () => number;
  readonly onResult: (result: 'collected' | 'late' | 'failed') => void;
  readonly onError: (error: unknown) => void;
}

const TICKS_PER_INTERVAL = 6;
/** Scrapes are spread over this fraction of the interval, which leaves the last ones time to finish. */
const SPREAD = 2 / 3;
const BATCH_SIZE = 50;
const PRUNE_EVERY_MS = 15 * 60_000;
const PACE = { stepMs: 10, maxSteps: 20, maxUtilization: 0.7 };

export class MetricsCollector {
  private readonly stopping = new AbortController();
  private loop: Promise<void> = Promise.resolve();
  private turn: Promise<void> = Promise.resolve();
  private prunedAt = 0;

  constructor(private readonly parts: CollectorParts) {}

  start(): void {
    this.loop = this.run();
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await this.loop;
  }

  async enqueueDue(): Promise<void> {
    const { repository, enqueue, intervalMs } = this.parts;
    const now = this.parts.now();
    const slot = floorTo(now, intervalMs);
    const due = await repository.claimDue(slot, (now - slot) / intervalMs / SPREAD);
    if (due.length > 0) {
      await enqueue(
        Array.from({ length: Math.ceil(due.length / BATCH_SIZE) }, (_, index) => ({
          slot,
          clusterIds: due.slice(index * BATCH_SIZE, (index + 1) * BATCH_SIZE),
        })),
      );
    }
    if (Math.abs(now - this.prunedAt) >= PRUNE_EVERY_MS) {
      this.prunedAt = now;
      await repository.prune(now);
    }
  }

  async collect({ slot, clusterIds }: CollectionJob): Promise<void> {
    const { repository, planes } = this.parts;
    const [found, stored] = await Promise.all([planes.find(clusterIds), repository.readStates(clusterIds)]);
    const states = new Map(stored.map((one) => [one.clusterId, one]));
    const collected = await Promise.all(
      found.map((plane) => this.collectOne(plane, states.get(plane.clusterId), slot)),
    );
    const results = collected.flatMap((one) => one ?? []);
    await repository.write(results);
    const failed = results.filter(hasFailedServer).map(({ clusterId }) => clusterId);
    if (failed.length > 0) {
      await repository.requestProbes(failed);
    }
  }

  /** A scrape that is late, or fails inside Quorate, says nothing about the cluster and leaves a gap. */
  private async collectOne(
    plane: ControlPlane,
    stored: StoredState | undefined,
    slot: number,
  ): Promise<CollectedState | undefined> {
    const { scraper, intervalMs, now, onResult, onError } = this.parts;
    const isLate = (): boolean => this.stopping.signal.aborted || now() > slot + 1.5 * intervalMs;
    await (this.turn = this.turn.then(() => (isLate() ? undefined : awaitSpareCpu())));
    if (isLate()) {
      onResult('late');
      return undefined;
    }
    try {
      const scrape = await scraper.scrape(plane).catch(ignoreLag);
      const next =
        scrape &&
        advanceMonitor(stored?.state ?? undefined, scrape, slot, intervalMs, stored?.downtime ?? undefined);
      onResult(next === undefined ? 'late' : 'collected');
      return next && { clusterId: plane.clusterId, state: next };
    } catch (error) {
      onResult('failed');
      onError(error);
      return undefined;
    }
  }

  private async run(): Promise<void> {
    const { intervalMs, now, onError } = this.parts;
    const { signal } = this.stopping;
    const tickMs = intervalMs / TICKS_PER_INTERVAL;
    while (!signal.aborted) {
      await this.enqueueDue().catch(onError);
      await sleep(Math.ceil(tickMs - (now() % tickMs)) + 1, undefined, { signal }).catch(() => undefined);
    }
  }
}

const hasFailedServer = ({ state }: CollectedState): boolean =>
  Object.values(state.scrape.machines).some(({ apiReady }) => !apiReady);

/** Scrapes are paced by CPU, not by a number of slots, so one that waits on the network holds up no other. */
async function awaitSpareCpu(): Promise<void> {
  for (let step = 0; step < PACE.maxSteps; step += 1) {
    const before = performance.eventLoopUtilization();
    await sleep(PACE.stepMs);
    if (performance.eventLoopUtilization(before).utilization < PACE.maxUtilization) {
      return;
    }
  }
}
