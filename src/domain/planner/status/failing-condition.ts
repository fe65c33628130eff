/** Builds the condition of a cluster whose reconciles keep failing. Tenants read it, so internal details are removed. */
import type { ConditionDraft } from '../../shared/condition';
import { DomainError } from '../../shared/errors';
import { hideIpAddresses } from '../../shared/hide-ip-addresses';

export const FAILING = 'Reconciling';
const LIMIT = 200;

/**
 * Errors from machines and services can contain addresses, IDs and keys that a tenant must not see. The lookbehinds keep
 * a long name from being scanned again after each of its dots.
 */
const HIDDEN: readonly (readonly [RegExp, string])[] = [
  [/-----BEGIN[\s\S]*?(?:-----END[^-]*-----|$)/g, '(hidden)'],
  [/(?<![\w+.-])[\w+.-]+:\/\/\S+/g, '(address)'],
  [/(?<![\w.-])(?:[\w.-]+:\d{2,5}\b)+/g, '(address)'],
  [/\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/gi, '(id)'],
  [/[\w+/=-]{24,}/g, '(hidden)'],
];

/** An unexpected error can contain SQL or file names, so the tenant sees only its class name. */
export function failingCondition(error: unknown): ConditionDraft {
  const message =
    error instanceof DomainError
      ? `${error.code}: ${redact(error.message)}`
      : `an internal error (${error instanceof Error ? error.name : typeof error}); see the server log`;
  return {
    type: FAILING,
    status: 'False',
    reason: 'ReconcileFailing',
    message: `reconciliation failed and is being retried; ${message}`,
  };
}

function redact(text: string): string {
  const safe = HIDDEN.reduce(
    (rest, [pattern, instead]) => rest.replace(pattern, instead),
    hideIpAddresses(text),
  );
  return safe.replace(/[\s\p{Cc}]+/gu, ' ').slice(0, LIMIT);
}
