/**
 * Runs periodic work from BullMQ job schedulers, each tick on one worker. A tick carries no data: the job finds and claims
 * its due work in PostgreSQL, so ticks may be lost or repeated. A tick costs more than a job that has nothing to do,
 * so jobs with the same interval share a scheduler, and one tick stands for several runs of a frequent job.
 */
import { Queue, Worker, type IQueueBackend, type Job } from 'bullmq';
import { CLOCK_SKEW_MS } from '../../domain/shared/clock-skew';
import { within } from '../../platform/within';
import { reasonOf } from '../../reconcile/runtime/reason-of';
import type { ReconcileLog } from '../../reconcile/runtime/reconcile-metrics';
import type { JobRuns } from '../prisma/reconcile/job-runs';
import type { QueueConnection } from './queue-connection';

/** How often each job looks for due work, in milliseconds. */
export class JobIntervals {
  sweep = 10_000;
  clockRepair = 10_000;
  prune = 60_000;
  backups = 5_000;
  backupCleanup = 15_000;
  backupInspection = 60_000;
  platformBackups = 300_000;
  journal = 2_000;
  releases = 60_000;
  kubernetesReleases = 60_000;
  fleetUpgrades = 5_000;
  patchUpgrades = 20_000;
  configUpgrades = 20_000;
  upgradeResets = 30_000;
  supportWarnings = 3_600_000;
  tokenWarnings = 3_600_000;
  sharedKeys = 3_600_000;
  usage = 3_600_000;
  sizeAdvice = 300_000;
  standbys = 10_000;
  expiries = 5_000;
  auditDelivery = 15_000;
  auditCleanup = 60_000;
  providerAlerts = 15_000;
  notifications = 2_000;
  notificationCleanup = 60_000;
  /** How often each worker checks that the schedulers still exist, and stores its jobs' last runs. Also the shortest tick. */
  schedulerCheck = 10_000;
}

export type JobName = Exclude<keyof JobIntervals, 'schedulerCheck'>;

interface PeriodicJob {
  /** The signal aborts when the worker stops. */
  readonly work: (signal: AbortSignal) => Promise<unknown>;
  running?: Promise<void> | undefined;
  runAgain?: boolean;
  startedAt?: number;
  /** The timer of its next run before the next tick. */
  repeat?: NodeJS.Timeout | undefined;
}

interface StoredScheduler {
  readonly next?: number;
  readonly every?: number;
}

export const PERIODIC_QUEUE = 'periodic';
/** How long a stopping worker waits for its jobs. Their claims expire, so another worker repeats unfinished work. */
const STOP_MS = 10_000;
const ONCE = { attempts: 1, removeOnComplete: true, removeOnFail: true };

/** A scheduler and its ticks are named after their jobs. */
const SEPARATOR = '+';
export const jobsOf = (scheduler: string): JobName[] => scheduler.split(SEPARATOR) as JobName[];

/** Whether a scheduler's next tick is further away than its interval, by more than `slackMs`. */
const isTickAhead = ({ next = 0, every = 0 }: StoredScheduler, slackMs: number): boolean =>
  next > Date.now() + every + slackMs;

/** Workers take a tick at once, even while the job's last run goes on. */
const STALLED_MS = 60_000;

/** Lists the jobs whose next tick no worker has taken, or is too far away. Closes the connection. */
export async function findStalledJobs(
  connection: QueueConnection,
): Promise<{ overdue: string[]; ahead: string[] }> {
  const queue = new Queue(PERIODIC_QUEUE, { connection: connection.producer }, connection.backend);
  // The calls below reject with the same error.
  queue.on('error', () => undefined);
  try {
    const stored = await queue.getJobSchedulers();
    return {
      overdue: stored
        .filter(({ next = 0 }) => next < Date.now() - STALLED_MS)
        .flatMap(({ key }) => jobsOf(key)),
      ahead: stored.filter((one) => isTickAhead(one, CLOCK_SKEW_MS)).flatMap(({ key }) => jobsOf(key)),
    };
  } finally {
    await queue.close();
    await connection.close();
  }
}

export class PeriodicJobs {
  private readonly jobs = new Map<JobName, PeriodicJob>();
  private readonly stopping = new AbortController();
  private readonly queue: Queue<object, void, string, object, void, string, IQueueBackend>;
  private worker: Worker<object, void, string, IQueueBackend> | undefined;
  private timer: NodeJS.Timeout | undefined;
  private checking: Promise<void> | undefined;
  private recording: Promise<void> | undefined;
  private readonly guards: ((name: JobName) => Promise<boolean>)[] = [];

  constructor(
    private readonly connection: QueueConnection,
    private readonly intervals: JobIntervals,
    private readonly log: ReconcileLog,
    private readonly runs?: Pick<JobRuns, 'succeeded' | 'failed' | 'write'>,
  ) {
    this.queue = new Queue(PERIODIC_QUEUE, { connection: connection.producer }, connection.backend);
    this.queue.on('error', this.report);
  }

  /** Call before `start`. */
  register(name: JobName, work: PeriodicJob['work']): void {
    this.jobs.set(name, { work });
  }

  /** Skips each run that `mayRun` refuses. */
  guard(mayRun: (name: JobName) => Promise<boolean>): void {
    this.guards.push(mayRun);
  }

  async start(): Promise<void> {
    const options = { connection: this.connection.worker, drainDelay: 30 };
    // A tick only starts its jobs, so a slow one delays no other.
    const tick = ({ name }: Job<object, void>): Promise<void> => {
      jobsOf(name).forEach((job) => this.runFor(job, this.tickMsOf(job)));
      return Promise.resolve();
    };
    this.worker = new Worker(PERIODIC_QUEUE, tick, options, this.connection.backend);
    this.worker.on('error', this.report);
    await this.worker.waitUntilReady();
    await this.keepSchedulers(true);
    // The next tick is too far away for the frequent jobs.
    [...this.jobs.keys()]
      .filter((name) => this.intervals[name] < this.tickMsOf(name))
      .forEach((name) => this.runFor(name, this.tickMsOf(name)));
    this.timer = setInterval(() => {
      this.checking ??= this.keepSchedulers(false).finally(() => (this.checking = undefined));
      this.recording ??= this.recordRuns().finally(() => (this.recording = undefined));
    }, this.intervals.schedulerCheck);
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    clearInterval(this.timer);
    this.jobs.forEach(({ repeat }) => clearTimeout(repeat));
    const running = [...this.jobs.values()].flatMap((job) => job.running ?? []);
    const isIdle = await within(STOP_MS, Promise.all([this.checking, this.recording, ...running])).then(
      () => true,
      () => false,
    );
    if (!isIdle) {
      const jobs = [...this.jobs].flatMap(([name, job]) => (job.running === undefined ? [] : name));
      this.log.warn({ jobs }, 'periodic jobs did not stop in time');
    }
    await this.worker?.close(!isIdle);
    await this.queue.close();
    await this.connection.close();
  }

  /** Runs a job in this process now, or once more after its current run. Never rejects. */
  async run(name: JobName): Promise<void> {
    const job = this.jobs.get(name);
    if (job !== undefined && !this.stopping.signal.aborted) {
      job.runAgain = true;
      await (job.running === undefined ? (job.running = this.drain(name, job)) : undefined);
    }
  }

  /** Runs a job now, and repeats it at its interval until `forMs` have passed. */
  private runFor(name: JobName, forMs: number): void {
    const job = this.jobs.get(name);
    if (job !== undefined && !this.stopping.signal.aborted) {
      const every = this.intervals[name];
      clearTimeout(job.repeat);
      job.repeat = forMs > every ? setTimeout(() => this.runFor(name, forMs - every), every) : undefined;
      void this.run(name);
    }
  }

  private tickMsOf(name: JobName): number {
    return Math.max(this.intervals[name], this.intervals.schedulerCheck);
  }

  private async drain(name: JobName, job: PeriodicJob): Promise<void> {
    const { signal } = this.stopping;
    while (job.runAgain === true && !signal.aborted) {
      job.runAgain = false;
      job.startedAt = performance.now();
      try {
        const verdicts = await Promise.all(this.guards.map((mayRun) => mayRun(name)));
        if (!verdicts.includes(false)) {
          await job.work(signal);
          this.runs?.succeeded(name);
        }
      } catch (error) {
        this.runs?.failed(name, error);
        this.log.warn({ job: name, error: reasonOf(error) }, 'periodic job failed');
      }
    }
    job.running = undefined;
  }

  private async recordRuns(): Promise<void> {
    try {
      await this.runs?.write();
    } catch (error) {
      this.log.warn({ error: reasonOf(error) }, 'cannot store the last runs of jobs');
    }
  }

  /** Repairs the schedulers. Without a queue, runs due jobs directly. */
  private async keepSchedulers(isStarting: boolean): Promise<void> {
    try {
      const stored = await this.queue.getJobSchedulers();
      const wanted = this.schedulers();
      for (const { key } of stored) {
        // Another release grouped these jobs differently.
        if (!wanted.has(key) && jobsOf(key).some((job) => this.jobs.has(job))) {
          await this.queue.removeJobScheduler(key);
        }
      }
      for (const [name, every] of wanted) {
        const found = stored.find(({ key }) => key === name);
        await this.keepScheduler(name, every, found, isStarting);
      }
    } catch (error) {
      this.report(error);
      for (const [name, { startedAt = -Infinity }] of this.jobs) {
        if (performance.now() - startedAt >= this.intervals[name]) {
          void this.run(name);
        }
      }
    }
  }

  /** Recreates a scheduler that a flush removed, whose next tick was lost, or that waits for a time that the clock was set back from. */
  private async keepScheduler(
    name: string,
    every: number,
    found: StoredScheduler | undefined,
    isStarting: boolean,
  ): Promise<void> {
    const overdue = Date.now() - this.intervals.schedulerCheck;
    const isAhead = found !== undefined && isTickAhead(found, this.intervals.schedulerCheck);
    if (isAhead || (isStarting && found !== undefined && found.every !== every)) {
      // An upsert would keep the next tick, or the old offset, which can delay the ticks by the old interval.
      await this.queue.removeJobScheduler(name);
    }
    if (isStarting || isAhead || (found?.next ?? 0) < overdue) {
      await this.queue.upsertJobScheduler(name, { every }, { opts: ONCE });
    }
  }

  /** The interval of each scheduler, by its name. */
  private schedulers(): ReadonlyMap<string, number> {
    const names = [...this.jobs.keys()].sort();
    const intervals = new Set(names.map((name) => this.tickMsOf(name)));
    return new Map(
      [...intervals].map((every) => [
        names.filter((name) => this.tickMsOf(name) === every).join(SEPARATOR),
        every,
      ]),
    );
  }

  private readonly report = (error: unknown): void =>
    this.log.warn({ queue: PERIODIC_QUEUE, error: reasonOf(error) }, 'queue connection error');
}
