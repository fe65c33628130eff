import type { z } from 'zod';
import { DomainError, type Violation } from '../../domain/shared/errors';
import { UNSTORABLE } from '../../domain/shared/unstorable';
import { RELEASE } from '../release';
import { plainReason } from './plain-reason';

type PartName = 'params' | 'query' | 'body';
type Issue = z.core.$ZodIssue;

/** A body can have a fault in every few bytes, and each violation takes over a hundred. */
const MAX_VIOLATIONS = 200;

/** Builds a JSON pointer (RFC 6901). */
const pointer = (path: readonly PropertyKey[]): string =>
  path.map((step) => `/${String(step).replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');

const prefixOf = (part: PartName): string => (part === 'body' ? '' : `/${part}`);

function violations(issue: Issue, part: PartName): Violation[] {
  const prefix = prefixOf(part);
  if (issue.code === 'unrecognized_keys') {
    return issue.keys.slice(0, MAX_VIOLATIONS + 1).map((key) => ({
      path: prefix + pointer([...issue.path, key]),
      code: 'FIELD_UNKNOWN',
      reason: `${JSON.stringify(key)} is not a known field`,
      remedy: `Remove it; the known fields are in /api/v1/openapi.json. If the CLI or the Terraform provider sent it, install that of version ${RELEASE}.`,
    }));
  }
  return [
    {
      path: prefix + pointer(issue.path),
      code: 'FIELD_INVALID',
      reason: issue.message,
      remedy: '',
    },
  ];
}

function unstorable(value: unknown, prefix: string, path: readonly string[] = []): Violation[] {
  if (typeof value === 'object' && value !== null) {
    return Object.entries(value).flatMap(([key, one]) => [
      ...unstorable(key, prefix, path),
      ...unstorable(one, prefix, [...path, key]),
    ]);
  }
  if (typeof value !== 'string' || !UNSTORABLE.test(value)) {
    return [];
  }
  const line = value.slice(0, value.search(UNSTORABLE)).split('\n').length;
  const reason = `contains a NUL or an unpaired surrogate in line ${line}`;
  const remedy = 'Remove it and send the text as UTF-8.';
  return [{ path: prefix + pointer(path), code: 'FIELD_INVALID', reason, remedy }];
}

export function parsePart(part: PartName, schema: z.ZodType, value: unknown): unknown {
  const parsed = schema.safeParse(value, { error: plainReason });
  const found = parsed.success
    ? unstorable(value, prefixOf(part))
    : parsed.error.issues.slice(0, MAX_VIOLATIONS + 1).flatMap((issue) => violations(issue, part));
  if (parsed.success && found.length === 0) {
    return parsed.data;
  }
  const cut = found.length > MAX_VIOLATIONS ? `; only its first ${MAX_VIOLATIONS} faults are listed` : '';
  const message = `the ${part === 'params' ? 'path' : part} is not valid${cut}`;
  throw new DomainError('invalid', 'REQUEST_INVALID', message, {
    violations: found.slice(0, MAX_VIOLATIONS),
  });
}
