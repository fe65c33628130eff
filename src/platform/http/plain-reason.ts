import type { z } from 'zod';

const TYPES: Readonly<Record<string, string>> = {
  string: 'text',
  number: 'a number',
  int: 'a whole number',
  boolean: 'true or false',
  array: 'a list',
  object: 'an object',
  record: 'an object',
};

const UNITS: Readonly<Record<string, string>> = { string: 'character', array: 'item' };

function bound(limit: 'at least' | 'at most', count: number | bigint, origin: string): string {
  const unit = UNITS[origin];
  return unit === undefined
    ? `must be ${limit} ${count}`
    : `must have ${limit} ${count} ${unit}${count === 1 ? '' : 's'}`;
}

/** Says what a field must be, as the rest of a sentence that starts with its name. A schema's own message comes first. */
export function plainReason(issue: z.core.$ZodRawIssue): string | undefined {
  if (issue.code === 'invalid_type') {
    return issue.input === undefined ? 'is required' : `must be ${TYPES[issue.expected] ?? issue.expected}`;
  }
  if (issue.code === 'invalid_value') {
    return `must be one of ${issue.values.map(String).join(', ')}`;
  }
  if (issue.code === 'too_small' && issue.inclusive !== false) {
    return issue.minimum === 1 && issue.origin in UNITS
      ? 'must not be empty'
      : bound('at least', issue.minimum, issue.origin);
  }
  return issue.code === 'too_big' && issue.inclusive !== false
    ? bound('at most', issue.maximum, issue.origin)
    : undefined;
}
