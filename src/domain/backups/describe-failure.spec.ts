import { describeReadFailure } from './describe-failure';

test.each([
  ['ESTALE', 'the backup store cannot be read'],
  ['ENOTCONN', 'the backup store cannot be read'],
  ['ELOOP', 'the backup store cannot be read'],
  ['EACCES', 'the backup store denies access'],
])('a read that fails with %s is described without its path', (code, expected) => {
  expect(describeReadFailure(Object.assign(new Error('open /mnt/backups'), { code }))).toBe(expected);
});
