import { later, T0 } from '../../../test/support/a-cluster';
import { backupRequestTime } from './request-time';

test.each([
  ['no backup', undefined, T0],
  ['an earlier backup', later(-1), T0],
  ['a backup from a clock that is a second ahead', later(1_000), later(1_001)],
  ['a backup from a clock that is an hour ahead', later(3_600_000), T0],
])('the time of a request after %s', (_, takenAt, expected) => {
  expect(backupRequestTime(T0, takenAt)).toEqual(expected);
});
