import { runInNewContext } from 'node:vm';
import { holdsSecret } from './secret-names';

test.each([
  ['see https://user:word@example.com', true],
  ['S3://:a:b@example.com', true],
  ['https://user:@example.com', false],
  ['https://example.com:443/@user', false],
  ['3://user:word@example.com', false],
])('%s holds a secret: %s', (text, expected) => {
  expect(holdsSecret(text)).toBe(expected);
});

// A linear search takes milliseconds, and a quadratic one takes many minutes. Jest's timeout cannot interrupt it.
test.each(['x', ':', '1.', 'a://'])('a URL with a million times %j is searched in linear time', (part) => {
  const text = `a://${part.repeat(1_000_000)}`;
  expect(runInNewContext('holdsSecret(text)', { holdsSecret, text }, { timeout: 60_000 })).toBe(false);
});
