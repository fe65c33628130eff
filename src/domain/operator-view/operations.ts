/** An operation's messages copy the cluster's summary and conditions, so operators get texts from its state and error code. */
import { isStaff } from '../access/staff-actor';
import type { OperationStep } from '../operations/operation-step';
import { stepLabel } from '../shared/display-labels';
import { HALT_CODES } from '../shared/halt-codes';
import { describeReason, NEEDS_SESSION } from './conditions';

export interface OperationOutcome {
  readonly kind: string;
  readonly state: string;
  readonly message: string;
  readonly error: { readonly code?: string; readonly message?: string } | null;
  readonly requestedBy: string;
  readonly finishedAt: Date | null;
}

interface OperationTexts extends OperationOutcome {
  readonly steps: readonly Partial<OperationStep>[];
}

/** The errors whose messages name only machines, versions and backups. */
const SHOWN_ERRORS: readonly string[] = [
  'PROVISIONING_FAILED',
  'RESIZE_HALTED',
  'ROLLED_BACK',
  'UPGRADE_TIMED_OUT',
  'VERSION_AHEAD',
  'COMPONENT_TIMED_OUT',
  'COMPONENT_REFUSED',
  'RESTORE_REFUSED',
  'RESTORE_FAILED',
  'RESTORE_CANCELLED',
];

/** Only operators request these, and a step ends them with a message of its own. */
const OPERATOR_KINDS: readonly string[] = ['repair', 'defragment'];

const OUTCOMES: Readonly<Record<string, string>> = {
  Succeeded: 'all of its work is done',
  Superseded: 'a later change took over',
};

/** Describes how an operation has ended. */
export function outcomeForOperators({ kind, state, message, error, requestedBy }: OperationOutcome): string {
  if (error === null) {
    return OPERATOR_KINDS.includes(kind) ? message : (OUTCOMES[state] ?? '');
  }
  const { code = 'FAILED' } = error;
  // An operator replaces only managed machines, which no tenant can protect with a reason.
  const isOwnRefusal = code === 'REPLACEMENT_REFUSED' && isStaff(requestedBy);
  if (OPERATOR_KINDS.includes(kind) || SHOWN_ERRORS.includes(code) || isOwnRefusal) {
    return error.message ?? message;
  }
  const [reason] = Object.entries(HALT_CODES).find(([, haltCode]) => haltCode === code) ?? [];
  return reason === undefined ? `${code}; ${NEEDS_SESSION}` : describeReason(reason);
}

function describeProgress({ kind, steps }: OperationTexts): string {
  const running = steps.find((step) => step.state === 'running')?.name;
  return running === undefined ? '' : stepLabel(kind, running);
}

export function operationForOperators<O extends OperationTexts>(operation: O): O {
  const { steps, error, finishedAt } = operation;
  const message = finishedAt === null ? describeProgress(operation) : outcomeForOperators(operation);
  return {
    ...operation,
    message,
    error: error && { ...error, message },
    steps: steps.map((step) => ({ ...step, message: step.state === 'failed' ? message : '' })),
  };
}
