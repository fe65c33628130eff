import fc from 'fast-check';
import { bytes, FUZZ } from '../../../test/support/fuzz';
import { readProxyHeader } from './proxy-header';

const v2 = (hex: string): Buffer => Buffer.from(`0d0a0d0a000d0a515549540a${hex}`, 'hex');

test.each([
  ['version 1 with IPv4', Buffer.from('PROXY TCP4 192.0.2.7 192.0.2.1 4000 8443\r\n'), '192.0.2.7'],
  ['version 1 with IPv6', Buffer.from('PROXY TCP6 2001:db8::7 2001:db8::1 4000 8443\r\n'), '2001:db8::7'],
  ['version 1 without a client', Buffer.from('PROXY UNKNOWN\r\n'), undefined],
  ['version 2 with IPv4 and an extension', v2('21110010c0000207c00002010fa020fb04000100'), '192.0.2.7'],
  [
    'version 2 with IPv6',
    v2(`2121002420010db8${'0'.repeat(23)}7${'0'.repeat(40)}`),
    '2001:0db8:0000:0000:0000:0000:0000:0007',
  ],
  ['a version 2 health check', v2('20000000'), undefined],
])('%s gives its length and source once it is complete', (_, header, source) => {
  expect(readProxyHeader(Buffer.concat([header, Buffer.from([22, 3, 1])]))).toEqual({
    length: header.length,
    source,
  });
  for (let length = 1; length < header.length; length += 1) {
    expect(readProxyHeader(header.subarray(0, length))).toBe('more');
  }
});

test.each([
  ['a TLS record', Buffer.from([22, 3, 1])],
  ['a line with a network as its source', Buffer.from('PROXY TCP4 0.0.0.0/0 192.0.2.1 1 2\r\n')],
  ['a line that never ends', Buffer.from(`PROXY ${'1'.repeat(101)}`)],
  ['a header for UDP', v2('2112000cc0000207c00002010fa020fb')],
  ['a header too short for its addresses', v2('21110002c000')],
])('%s is invalid', (_, data) => {
  expect(readProxyHeader(data)).toBe('invalid');
});

test('a header never claims more bytes than were received', () => {
  fc.assert(
    fc.property(bytes(60), (rest) => {
      const data = v2(rest.toString('hex'));
      const header = readProxyHeader(data);
      return typeof header === 'string' || header.length <= data.length;
    }),
    FUZZ,
  );
});
