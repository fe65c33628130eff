/** Moves a running operation's steps on. A step starts once and ends once, whatever its work does afterwards. */
import { finishStep, type OperationStep, type Work } from './operation-step';
import { stepRulesOf, type StepRule } from './step-table';

export interface OperationSoFar {
  readonly kind: string;
  readonly steps: readonly OperationStep[];
}

export interface Moment {
  readonly now: Date;
  /** The cluster is paused or the installation is frozen, so no step starts. */
  readonly isOnHold: boolean;
}

/** Returns the steps that have started, in the order in which they did, and then those to come. */
export function advanceSteps(
  { kind, steps }: OperationSoFar,
  progress: readonly Work[],
  { now, isOnHold }: Moment,
): OperationStep[] {
  const rules = stepRulesOf(kind);
  const workOf = (name: string): Work | undefined => progress.find((work) => work.name === name);
  const blocksOthers = ({ name, state }: OperationStep): boolean =>
    state === 'running' &&
    workOf(name)?.state !== 'held' &&
    !rules.some((rule) => rule.name === name && rule.isConcurrent);

  const started = steps
    .filter(({ state }) => state !== 'pending')
    .map((step) => (step.state === 'running' ? follow(step, workOf(step.name), now) : step));
  const pending: OperationStep[] = [];
  for (const rule of rules) {
    const { name } = rule;
    const work = workOf(name);
    const before = steps.find((step) => step.name === name);
    if (work === undefined || started.some((step) => step.name === name) || !isShown(rule, work, before)) {
      continue;
    }
    if (!isOnHold && mayStart(rule, work, !started.some(blocksOthers))) {
      started.push(follow({ name, state: 'running', message: '', startedAt: now.toISOString() }, work, now));
    } else if (rule.shown !== 'ifAwaited') {
      pending.push({ name, state: 'pending', message: work.state === 'held' ? work.message : '' });
    }
  }
  return [...started, ...pending];
}

function isShown({ shown }: StepRule, { state }: Work, before: OperationStep | undefined): boolean {
  return shown === 'always' || before !== undefined || (state !== 'done' && state !== 'unknown');
}

function mayStart({ shown }: StepRule, { state }: Work, isNext: boolean): boolean {
  return isNext ? state !== 'held' : state === 'running' && shown !== 'ifAwaited';
}

/** The planner stops reporting some work once it is over, such as a restore's. */
function follow(step: OperationStep, work: Work | undefined, now: Date): OperationStep {
  if (work === undefined) {
    return finishStep(step, 'done', now);
  }
  const { state, message, machines: { left, total: known } = { left: 0 } } = work;
  const total = known ?? Math.max(left, step.count?.total ?? 0);
  const current = { ...step, message, ...(total > 0 && { count: { done: total - left, total } }) };
  return state === 'done' || state === 'skipped' ? finishStep(current, state, now) : current;
}
