/** Executes a plan's steps in order, up to and including the first disruptive one. Each is journaled first. */
import type { Step } from '../../domain/planner/model/plan';
import { DomainError } from '../../domain/shared/errors';
import { within } from '../../platform/within';
import { FencedOut, type Lease } from './lease';
import { reasonOf } from './reason-of';
import type { ReconcileMetrics } from './reconcile-metrics';
import type { Reconciler } from './reconciler';
import type { StepJournal } from './step-journal';

interface Parts<Snapshot, S extends Step> {
  readonly reconciler: Pick<Reconciler<Snapshot, S>, 'execute'>;
  readonly journal: StepJournal;
  readonly metrics: ReconcileMetrics;
  readonly now: () => Date;
  /** Called with the target of each failed step. */
  readonly failed: (target: string) => void;
}

/** @throws the error of the first failed step. Later batches are not executed. */
export async function takeSteps<Snapshot, S extends Step>(
  parts: Parts<Snapshot, S>,
  steps: readonly S[],
  snapshot: Snapshot,
  lease: Lease,
  parallel: number,
): Promise<void> {
  for (const batch of batches(steps, parallel)) {
    // Wait for the whole batch even if a step fails: no step may still run after the lease is released.
    const ends = await Promise.allSettled(batch.map((step) => takeStep(parts, step, snapshot, lease)));
    const failed = ends.filter((end) => end.status === 'rejected').map((end) => end.reason as unknown);
    batch
      .filter((_, index) => ends[index]?.status === 'rejected')
      .forEach(({ target }) => parts.failed(target));
    if (failed.length > 0) {
      throw failed.find((reason) => reason instanceof FencedOut) ?? failed[0];
    }
  }
}

/** Groups consecutive `parallel` steps into batches. Drops all steps after the first disruptive one. */
export function batches<S extends Step>(steps: readonly S[], parallel: number): S[][] {
  const out: S[][] = [];
  for (const step of steps) {
    const last = out.at(-1);
    const joins = isParallel(step) && last !== undefined && last.length < parallel && last.every(isParallel);
    if (joins) {
      last.push(step);
    } else {
      out.push([step]);
    }
    if (step.disruptive) {
      break;
    }
  }
  return out;
}

const isParallel = (step: Step): boolean => step.parallel === true && !step.disruptive;

async function takeStep<Snapshot, S extends Step>(
  { reconciler, journal, metrics, now }: Parts<Snapshot, S>,
  step: S,
  snapshot: Snapshot,
  lease: Lease,
): Promise<void> {
  const startedAt = now().getTime();
  const ended = (outcome: 'done' | 'failed') =>
    metrics.stepEnded(step.type, outcome, (now().getTime() - startedAt) / 1000);
  const entry = await journal.begin(lease, step);
  try {
    await withDeadline(reconciler.execute(step, snapshot, lease), step);
  } catch (error) {
    ended('failed');
    // After losing the lease, leave the journal row open: the new owner marks it as abandoned.
    if (!(error instanceof FencedOut)) {
      await journal.finish(entry, 'failed', reasonOf(error)).catch(() => undefined);
    }
    throw error;
  }
  ended('done');
  await journal.finish(entry, 'done');
}

/** A step that outlives its deadline cannot write any more: the lease is released, so FencedWrites rejects it. */
const withDeadline = (work: Promise<void>, { type, target, deadlineMs }: Step): Promise<void> =>
  within(deadlineMs, work, () => {
    const message = `step ${type} on ${target} timed out after ${deadlineMs} ms`;
    return new DomainError('unavailable', 'STEP_TIMED_OUT', message);
  });
