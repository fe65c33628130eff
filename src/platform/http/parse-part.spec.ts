import { z } from 'zod';
import { DomainError } from '../../domain/shared/errors';
import { parsePart } from './parse-part';

const Body = z.strictObject({ names: z.array(z.string()).optional() });

function refusalOf(body: unknown): DomainError {
  try {
    parsePart('body', Body, body);
  } catch (error) {
    return error as DomainError;
  }
  throw new Error('the body was accepted');
}

describe.each([
  [
    'unknown keys',
    (count: number) => Object.fromEntries(Array.from({ length: count }, (_, n) => [`k${n}`, 0])),
  ],
  ['invalid items', (count: number) => ({ names: Array.from({ length: count }, () => 0) })],
  ['texts that cannot be stored', (count: number) => ({ names: Array.from({ length: count }, () => '\0') })],
])('a body with %s', (_, bodyOf) => {
  test.each([
    [200, 'the body is not valid'],
    [201, 'the body is not valid; only its first 200 faults are listed'],
  ])('%i of them give 200 violations', (count, message) => {
    const refusal = refusalOf(bodyOf(count));
    expect([refusal.message, refusal.options.violations?.length]).toEqual([message, 200]);
  });
});
