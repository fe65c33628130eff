/** Closes the steps of an operation that has ended: none still runs, and a failed operation has a failed step. */
import type { OperationSoFar } from './advance-steps';
import { finishStep, STEP, type OperationStep, type StepName } from './operation-step';
import { stepRulesOf } from './step-table';

export interface EndedOperation extends OperationSoFar {
  readonly state: string;
  readonly error?: { readonly code?: string; readonly message?: string } | null | undefined;
}

/** The steps that an error can come from, most likely first. Any other error comes from the current step. */
const SOURCES: Readonly<Record<string, readonly StepName[]>> = {
  PROVISIONING_FAILED: [STEP.provision],
  RESIZE_HALTED: [STEP.size],
  ROLLED_BACK: [STEP.talos],
  TALOS_WITHDRAWN: [STEP.talos],
  UPGRADE_TIMED_OUT: [STEP.talos, STEP.config],
  VERSION_AHEAD: [STEP.talos, STEP.kubernetes],
  UPGRADE_ABORTED: [STEP.talos, STEP.kubernetes, STEP.config],
  COMPONENT_TIMED_OUT: [STEP.kubernetes],
  COMPONENT_REFUSED: [STEP.kubernetes],
  MANIFEST_REFUSED: [STEP.manifests],
  CONFIG_REJECTED: [STEP.config, STEP.configure, STEP.rotation],
};

/** Changes nothing in steps that it has closed before. */
export function endSteps(operation: EndedOperation, at: Date): OperationStep[] {
  if (operation.state === 'Succeeded') {
    return operation.steps.map((step) => (isOpen(step) ? finishStep(step, 'done', at) : step));
  }
  const lacksFailure =
    operation.state === 'Failed' && operation.steps.every(({ state }) => state !== 'failed');
  const steps = lacksFailure ? withFailedStep(operation, at) : operation.steps;
  return steps.map((step) =>
    step.state === 'running' ? finishStep(step, 'stopped', at) : withoutFullCountIfFailed(step),
  );
}

/** A step can fail after all of its machines were counted. The count then says nothing about its successes. */
function withoutFullCountIfFailed(step: OperationStep): OperationStep {
  const { count, ...uncounted } = step;
  return step.state === 'failed' && count?.done === count?.total ? uncounted : step;
}

const isOpen = ({ state }: OperationStep): boolean => state === 'running' || state === 'pending';

function withFailedStep(operation: EndedOperation, at: Date): OperationStep[] {
  const { steps, error } = operation;
  const name = findFailedStep(operation);
  const before = steps.find((step) => step.name === name);
  const failed = finishStep(
    { ...before, name, state: 'failed', message: error?.message ?? '' },
    'failed',
    at,
  );
  if (before !== undefined && before.state !== 'pending') {
    return steps.map((step) => (step === before ? failed : step));
  }
  return [
    ...steps.filter(({ state }) => state !== 'pending'),
    failed,
    ...steps.filter((step) => step.state === 'pending' && step !== before),
  ];
}

function findFailedStep({ kind, steps, error }: EndedOperation): string {
  const sources: readonly string[] = SOURCES[error?.code ?? ''] ?? [];
  const suspects = steps.filter(({ name }) => sources.length === 0 || sources.includes(name));
  const current = suspects.find(({ state }) => state === 'running') ?? suspects.find(isOpen);
  const last = steps.at(-1) ?? stepRulesOf(kind).find(({ shown }) => shown === 'always');
  return current?.name ?? sources[0] ?? last?.name ?? STEP.config;
}
