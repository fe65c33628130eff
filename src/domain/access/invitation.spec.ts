import { freeTokenName } from './invitation';

const LONGEST = 'a'.repeat(63);

test.each([
  ['bob', [], 'bob'],
  ['bob', ['bob', 'bob-2'], 'bob-3'],
  [LONGEST, [LONGEST], `${'a'.repeat(61)}-2`],
])('the token name %s beside %j becomes %s', (wanted, taken, given) => {
  expect(freeTokenName(wanted, new Set(taken))).toBe(given);
});
