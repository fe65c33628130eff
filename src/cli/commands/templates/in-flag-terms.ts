/** Makes the errors and warnings of a generated template name the command's flags and arguments. */
import { nameInputs, TEMPLATE_PATHS, type NamedInput } from '../../../domain/shared/name-inputs';
import type { Violation } from '../../api/api-types';
import { ApiError } from '../../api/read-problem';

interface Checked {
  readonly warnings: readonly Violation[];
  readonly violations?: readonly Violation[];
}

export async function inFlagTerms<T extends Checked>(
  inputs: readonly NamedInput[],
  call: Promise<T>,
): Promise<T> {
  const name = (violations: readonly Violation[]): Violation[] => nameInputs(violations, inputs);
  try {
    const result = await call;
    const { warnings, violations } = result;
    return { ...result, warnings: name(warnings), ...(violations && { violations: name(violations) }) };
  } catch (error) {
    throw error instanceof ApiError ? retitle(error.restate(name)) : error;
  }
}

const retitle = (error: ApiError): ApiError =>
  error.problem.code === 'TEMPLATE_INVALID'
    ? new ApiError(error.status, { ...error.problem, title: 'The change is not valid' })
    : error;

export const versionInputs = (flags: {
  readonly talos?: string;
  readonly kubernetes?: string;
}): NamedInput[] => [
  [TEMPLATE_PATHS.talos, '--talos', flags.talos],
  [TEMPLATE_PATHS.kubernetes, '--kubernetes', flags.kubernetes],
];
