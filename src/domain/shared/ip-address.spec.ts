import { parseAddress } from './ip-address';

test.each([
  ['192.0.2.1', 'c0000201'],
  ['2001:DB8::1', '20010db8000000000000000000000001'],
  ['1:2:3:4:5:6:7::', '00010002000300040005000600070000'],
  ['::ffff:192.0.2.1', '00000000000000000000ffffc0000201'],
  ['::192.0.2.1', '000000000000000000000000c0000201'],
])('parseAddress reads %s as %s', (text, hex) => {
  expect(Buffer.from(parseAddress(text) ?? []).toString('hex')).toBe(hex);
});

test.each([
  '010.0.0.1',
  '0x7f.0.0.1',
  '127.1',
  '2130706433',
  '192.0.2.1\n',
  'fe80::1%eth0',
  '::ffff:010.0.0.1',
  '1:2:3:4::5:6:7:8',
  '00001::',
  '::1\t',
  '::1]/[',
])('parseAddress refuses %j, as Go does', (text) => {
  expect(parseAddress(text)).toBeUndefined();
});
