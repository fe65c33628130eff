/** A cluster on which every attempt fails says so: to its tenant, so without what only operators may know. */
import type { ConditionDraft } from '../shared/condition';
import { DomainError } from '../shared/errors';
import { hideIpAddresses } from '../shared/hide-ip-addresses';

export const FAILING = 'Reconciling';
const LIMIT = 200;

/** Words of machines and services carry addresses and ids of what a tenant does not see; keys they should not carry. */
const HIDDEN: readonly (readonly [RegExp, string])[] = [
  [/-----BEGIN[\s\S]*?(?:-----END[^-]*-----|$)/g, '(hidden)'],
  [/\b[a-z][a-z+.-]*:\/\/\S+/gi, '(address)'],
  [/\b[\w.-]+:\d{2,5}\b/g, '(address)'],
  [/\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/gi, '(id)'],
  [/[\w+/=-]{24,}/g, '(hidden)'],
];

/** What is no refusal of ours may say anything, statements and file names included: its class must do. */
export function failingCondition(error: unknown): ConditionDraft {
  const message =
    error instanceof DomainError
      ? `${error.code}: ${redact(error.message)}`
      : `an internal error (${error instanceof Error ? error.name : typeof error}); the log of the server has it`;
  return {
    type: FAILING,
    status: 'False',
    reason: 'ReconcileFailing',
    message: `the last attempts failed and are repeated; ${message}`,
  };
}

function redact(text: string): string {
  const safe = HIDDEN.reduce(
    (rest, [pattern, instead]) => rest.replace(pattern, instead),
    hideIpAddresses(text),
  );
  return safe.replace(/[\s\p{Cc}]+/gu, ' ').slice(0, LIMIT);
}
