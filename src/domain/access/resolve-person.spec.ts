import { resolvePerson, type Mention } from './resolve-person';

const mention = (key: string, address: string | null = null, alias: string | null = null): Mention => ({
  tenantId: 'a',
  tenant: 'acme',
  key,
  address,
  alias,
});
const BOB = 'user:corp:bob@example.com';
const RENAMED = mention(BOB, 'robert@example.com', 'login-1');

test.each([
  BOB,
  'corp:bob@example.com',
  'corp:user:bob@example.com',
  'Bob@Example.com',
  'ROBERT@example.com',
  'corp:robert@example.com',
  'login-1',
])('%s names the person', (text) => {
  expect(resolvePerson(text, [mention('token:bob'), RENAMED])?.key).toBe(BOB);
});

test.each([
  ['a reassigned address', mention(`${BOB}~0123456789ab`, 'bob@example.com')],
  [
    'a role for the next holder of the address',
    mention('member:corp:user:bob@example.com', 'bob@example.com'),
  ],
  ['another issuer', mention('user:partner:bob@example.com')],
])('with %s, only a key is enough', (_, other) => {
  expect(() => resolvePerson('bob@example.com', [RENAMED, other])).toThrow(
    `could mean ${BOB} (robert@example.com, in acme); ${other.key} (`,
  );
  expect(resolvePerson(BOB, [RENAMED, other])?.mentions).toEqual([RENAMED]);
  expect(resolvePerson(other.key, [RENAMED, other])?.key).toBe(other.key);
});

test('two subs that differ in case are two people', () => {
  const mentions = [mention('user:corp:aB'), mention('user:corp:Ab')];
  expect(() => resolvePerson('ab', mentions)).toThrow('could mean');
  expect(resolvePerson('user:corp:Ab', mentions)?.mentions).toHaveLength(1);
});

test('a token and a person of one name are ambiguous', () => {
  expect(() => resolvePerson('bob', [mention('token:bob'), mention('user:corp:bob')])).toThrow('token:bob');
});
