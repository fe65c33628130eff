import { parseDuration, TYPED_UNITS } from '../../domain/shared/parse-duration';
import { ApiClient, type ListLimit } from '../api/api-client';
import { resolveTarget, type TargetFlags } from '../config/resolve-target';
import { usageError } from '../cli-error';
import { formatOf, type Output } from '../output/print-result';
import type { Terminal } from '../terminal/terminal';
import { TTL_SECONDS } from '../../domain/shared/cluster-expiry';

interface SessionFlags extends TargetFlags {
  readonly output?: string;
}

export interface Session extends Output {
  readonly api: ApiClient;
  readonly now: number;
}

export function openSession(terminal: Terminal, flags: SessionFlags): Session {
  const api = new ApiClient(terminal, () => resolveTarget(terminal, flags));
  return { terminal, api, format: formatOf(flags.output), now: terminal.now() };
}

/** `examples` must be values that the flag accepts. */
export function durationFlag(flag: string, text: string, examples = '90s, 15m, 1h30m or 7d'): number {
  const ms = Math.round((parseDuration(text, TYPED_UNITS) ?? 0) * 1000);
  if (ms === 0) {
    throw usageError(`${flag} ${text} is not a duration`, `use a value such as ${examples}`);
  }
  return ms;
}

export function countFlag(flag: string, text: string, least = 0): number {
  if (!/^\d+$/.test(text) || Number(text) < least) {
    throw usageError(`${flag} ${text} is not a whole number${least === 0 ? '' : ` of ${least} or more`}`);
  }
  return Number(text);
}

/** Reads `--limit`. A list that it cuts says so, and only once if it is read again. */
export function limitFlag({ terminal }: Output, flags: { readonly limit: string }): ListLimit {
  const limit = countFlag('--limit', flags.limit, 1);
  let isSaid = false;
  const onCut = (): void => {
    if (!isSaid) {
      terminal.err(`The list is cut after row ${String(limit)}. Raise --limit to see more.\n`);
    }
    isSaid = true;
  };
  return { limit, onCut };
}

export const namesFlag = (text: string): string[] =>
  text
    .split(',')
    .map((name) => name.trim())
    .filter((name) => name !== '');

/** Parses the length of a cluster's lifetime into seconds. */
export function lifetimeFlag(flag: string, text: string): number {
  const seconds = Math.ceil(durationFlag(flag, text, '30m, 4h or 7d') / 1000);
  if (seconds < TTL_SECONDS.min || seconds > TTL_SECONDS.max) {
    throw usageError(`${flag} ${text} is out of range`, 'use a value from 1m to 365d');
  }
  return seconds;
}

/** Parses a duration flag into seconds. `longest` is the server's maximum, in the same syntax. */
export function secondsFlag(flag: string, text: string, longest?: string): number {
  const ms = durationFlag(flag, text);
  if (longest !== undefined && ms > durationFlag(flag, longest)) {
    throw usageError(`${flag} ${text} is too long`, `${flag} ${longest} at most`);
  }
  return Math.ceil(ms / 1000);
}
