import { soakSecondsIn } from './soak-seconds';

test.each<[string, number | undefined]>([
  ['1', 3600],
  ['0', 0],
  ['0,5', 1800],
  ['1.', 3600],
  ['', undefined],
  [' ', undefined],
  ['-1', undefined],
  ['1h', undefined],
])('the typed hours "%s" are %s seconds', (typed, seconds) => {
  expect(soakSecondsIn(typed)).toBe(seconds);
});
