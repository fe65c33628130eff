import { sourceOf } from './source-of';

test.each([
  ['192.0.2.1', '192.0.2.2', 'others'],
  ['::ffff:192.0.2.1', '::ffff:192.0.2.2', 'others'],
  ['2001:db8:1:2::1', '2001:db8:1:2:ffff:ffff:ffff:ffff', 'one'],
  ['2001:db8:1:2:3:4:5:6', '2001:db8:1:2::', 'one'],
  ['2001:db8:1:2::1', '2001:db8:1:3::1', 'others'],
  ['2001:db8::1', '2001:db8:0:0:5::', 'one'],
  ['2001:db8::1', '2001:db8:0:1::1', 'others'],
  ['::1', '2001:db8::1', 'others'],
  [undefined, '192.0.2.1', 'others'],
])('the addresses %s and %s are grouped by IPv4 address or IPv6 /64 (%s)', (a, b, are) => {
  expect(sourceOf(a) === sourceOf(b) ? 'one' : 'others').toBe(are);
});
