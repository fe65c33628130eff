/** The result of `quorate cluster check`. */
import { hideIpAddresses } from '../shared/hide-ip-addresses';

export const CHECK_NAMES = ['dns', 'kubernetes-service', 'worker-traffic', 'logs', 'exec'] as const;
export type CheckName = (typeof CHECK_NAMES)[number];

export interface Finding {
  readonly message: string;
  readonly cause?: string;
}

export interface CheckResult extends Finding {
  readonly name: CheckName;
  readonly status: 'passed' | 'failed' | 'skipped';
}

export interface CheckReport extends Finding {
  readonly status: 'running' | 'passed' | 'failed' | 'not-run';
  readonly workers: string[];
  /** Empty while the check is running. */
  readonly checks: CheckResult[];
}

export const running = (workers: readonly string[], message: string): CheckReport => ({
  status: 'running',
  message,
  workers: [...workers],
  checks: [],
});

export const notRun = (workers: readonly string[], finding: Finding): CheckReport => ({
  status: 'not-run',
  ...finding,
  workers: [...workers],
  checks: CHECK_NAMES.map((name) => ({ name, status: 'skipped', message: 'The check did not run.' })),
});

const MAX_QUOTE_LENGTH = 400;

/** Turns untrusted text from a cluster into one short line without IP addresses, which may be the platform's. */
export function quote(text: string): string {
  const line = hideIpAddresses(text.slice(0, 4 * MAX_QUOTE_LENGTH))
    .replace(/[\s\p{Cc}\p{Bidi_Control}]+/gu, ' ')
    .trim();
  const short = line.length > MAX_QUOTE_LENGTH ? `${line.slice(0, MAX_QUOTE_LENGTH)}…` : line;
  // A cut can split a surrogate pair, which PostgreSQL would not store.
  return short.replace(/\p{Cs}/gu, '');
}
