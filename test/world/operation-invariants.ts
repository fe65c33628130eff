/** The invariants of the steps that operations store. */
import { isDeepStrictEqual } from 'node:util';
import type { OperationStep } from '../../src/domain/operations/operation-step';
import type { World } from './universe/world';

type Steps = readonly OperationStep[];

export function watchOperations(world: World): () => void {
  const seen = new Map<unknown, Steps>();
  return () => {
    for (const row of world.database.table('operation').rows) {
      const steps = row['steps'] as Steps;
      const before = seen.get(row['id']) ?? [];
      seen.set(row['id'], steps);
      const broken =
        checkEnd(row['state'], steps) ?? (before === steps ? undefined : checkChange(before, steps));
      if (broken !== undefined) {
        world.break(`${broken}: ${JSON.stringify([row['kind'], row['state'], before, steps])}`);
      }
    }
  };
}

/** A failed operation has a failed step, and no other operation has one. */
function checkEnd(state: unknown, steps: Steps): string | undefined {
  const has = (wanted: string): boolean => steps.some((step) => step.state === wanted);
  if (has('failed') !== (state === 'Failed')) {
    return 'failsAtAStep';
  }
  return (state === 'Failed' || state === 'Succeeded') && has('running') ? 'endsItsSteps' : undefined;
}

/** A step that has started keeps its place and its start. One that has ended changes only if its work fails later. */
function checkChange(before: Steps, after: Steps): string | undefined {
  const isKept = (old: OperationStep, step: OperationStep | undefined): boolean =>
    step?.name === old.name &&
    step.startedAt === old.startedAt &&
    (old.state === 'running' || step.state === 'failed' || isDeepStrictEqual(old, step));
  return before.every((old, index) => old.state === 'pending' || isKept(old, after[index]))
    ? undefined
    : 'runsEachStepOnce';
}
