import { runInNewContext } from 'node:vm';
import { DomainError } from '../../shared/errors';
import { failingCondition } from './failing-condition';

const messageOf = (text: string): string =>
  failingCondition(new DomainError('unavailable', 'MACHINE_UNREACHABLE', text)).message;

test('shows the code and message of a domain error', () => {
  expect(failingCondition(new DomainError('refused', 'MACHINE_REFUSED', 'the machine refuses: no'))).toEqual({
    type: 'Reconciling',
    status: 'False',
    reason: 'ReconcileFailing',
    message: 'reconciliation failed and is being retried; MACHINE_REFUSED: the machine refuses: no',
  });
});

test.each([
  'connect ECONNREFUSED 10.1.2.3:50000',
  'connect ECONNREFUSED 10.1.2.3',
  'connect ECONNREFUSED fd00:1:2::3:50000',
  'connect to [fd00::1]:50000',
  'getaddrinfo ENOTFOUND cp-1.site-a.example:50000',
  'GET https://cp-1.site-a.example/readyz',
  'machine 0b9d6cb2-6b4f-4c1b-9d5e-0a1b2c3d4e5f',
  'token qt_AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA',
  '-----BEGIN PRIVATE KEY-----\nMIIE\n-----END PRIVATE KEY-----',
])('redacts addresses, IDs and secrets in %s', (text) => {
  expect(messageOf(text)).not.toMatch(/10\.1|fd00|site-a|0b9d6cb2|qt_A|MIIE/);
});

test('keeps times and versions', () => {
  expect(messageOf('no answer within 5000 ms from Talos 1.13.9')).toContain(
    'within 5000 ms from Talos 1.13.9',
  );
});

test('shows only the class of an unexpected error', () => {
  const { message } = failingCondition(new TypeError('secret of 10.0.0.1'));
  expect(message).toContain('an internal error (TypeError)');
  expect(message).not.toContain('secret');
});

// A quadratic search takes many minutes, and Jest's timeout cannot interrupt it.
test.each(['a.', 'a-'])('a message with a million times %j is redacted in linear time', (part) => {
  const redact = (): string => messageOf(`s3://site-a/key ${part.repeat(1_000_000)}`);
  expect(runInNewContext('redact()', { redact }, { timeout: 60_000 })).toContain('UNREACHABLE: (address) ');
});
