import { hasRevokedJoinToken, joinTokensOf, type JoinedAgent, type ProviderToken } from './agent-join-tokens';

const hour = (n: number): Date => new Date(n * 3_600_000);
const token = (id: string, from: number, until: number | null, revoked?: number): ProviderToken => ({
  id,
  createdAt: hour(from),
  expiresAt: until === null ? null : hour(until),
  revokedAt: revoked === undefined ? null : hour(revoked),
});
const agent = (joinTokenId: string | null, usedAt = 10): JoinedAgent => ({
  registeredAt: hour(10),
  joinTokenId,
  joinTokenUsedAt: joinTokenId === null ? null : hour(usedAt),
});
const tokens = [token('expired', 1, 2), token('a', 3, 99), token('b', 4, 99), token('later', 11, 99)];

test.each([
  ['the recorded token', agent('a'), ['a']],
  ['every token that was valid then, without a record', agent(null), ['a', 'b']],
  ['those too if the record is of an earlier registration', agent('expired', 1), ['a', 'b']],
])('an agent has %s', (_, joined, ids) => {
  expect(joinTokensOf(joined, tokens).map(({ id }) => id)).toEqual(ids);
});

test('an agent with a seeded token has its replacement', () => {
  const revoked = token('old', 0, null, 20);
  expect(hasRevokedJoinToken(agent('old'), [revoked])).toBe(true);
  const replaced = [...tokens, revoked, token('new', 20, null)];
  expect(hasRevokedJoinToken(agent('old'), replaced)).toBe(false);
  expect(joinTokensOf(agent('old'), replaced).map(({ id }) => id)).toEqual(['new']);
  expect(joinTokensOf(agent('a'), replaced).map(({ id }) => id)).toEqual(['a']);
});
