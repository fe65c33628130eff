import fc from 'fast-check';
import { signedHeaders } from '../../../../test/fakes/omni-signer';
import { bytes, corrupt, edits, FUZZ } from '../../../../test/support/fuzz';
import { ServiceAccount } from './service-account';

const GET = '/cosi.resource.State/Get';
const account = new ServiceAccount();
const signed = signedHeaders(account.key, GET);
const accepts = (headers: Record<string, string>): boolean =>
  account.hasSigned(GET, (name) => headers[name] ?? '');

test('a fresh signature of the account for the called method is accepted', () => {
  expect(accepts(signed)).toBe(true);
});

test.each<[string, Record<string, string>]>([
  ['no headers', {}],
  ["another account's signature", signedHeaders(new ServiceAccount().key, GET)],
  ['a signature for another method', signedHeaders(account.key, '/cosi.resource.State/List')],
  ['a signature that is six minutes old', signedHeaders(account.key, GET, Date.now() - 360_000)],
  ['a changed payload', { ...signed, 'x-sidero-payload': `${signed['x-sidero-payload']} ` }],
  [
    'a truncated signature',
    { ...signed, 'x-sidero-signature': signed['x-sidero-signature']?.slice(0, -20) ?? '' },
  ],
])('a call with %s is refused', (_, headers) => {
  expect(accepts(headers)).toBe(false);
});

describe('fuzzing', () => {
  const packetOf = (headers: Record<string, string>): Buffer =>
    Buffer.from(headers['x-sidero-signature']?.split(' ')[3] ?? '', 'base64');
  const withPacket = (headers: Record<string, string>, packet: Buffer): Record<string, string> => ({
    ...headers,
    'x-sidero-signature': `siderov1 name fingerprint ${packet.toString('base64')}`,
  });
  /** Signed anew for each input, because a long run outlasts a signature. */
  const fresh = (): Record<string, string> => signedHeaders(account.key, GET);

  test('random bytes in place of a signature are refused', () => {
    const isRefused = (packet: Buffer): boolean => !accepts(withPacket(fresh(), packet));
    fc.assert(fc.property(bytes(300), isRefused), FUZZ);
  });

  test('a corrupted signature is accepted only while it has the signed fields and both halves', () => {
    fc.assert(
      fc.property(edits, (changes) => {
        const headers = fresh();
        const original = packetOf(headers);
        const packet = corrupt(original, changes);
        // A half may be written without its leading zeros, so compare only its end.
        const parts = [original.subarray(2, 8), original.subarray(-62, -34), original.subarray(-28)];
        return !accepts(withPacket(headers, packet)) || parts.every((part) => packet.includes(part));
      }),
      FUZZ,
    );
  });

  test('a signature is accepted with any unsigned subpackets and each form of packet length', () => {
    fc.assert(
      fc.property(bytes(400), fc.boolean(), (unsigned, hasFiveByteLength) => {
        const headers = fresh();
        const original = packetOf(headers);
        const count = Buffer.of(unsigned.length >> 8, unsigned.length);
        const body = Buffer.concat([original.subarray(2, 8), count, unsigned, original.subarray(10)]);
        const length = hasFiveByteLength
          ? [0xff, 0, 0, body.length >> 8, body.length]
          : shortest(body.length);
        return accepts(withPacket(headers, Buffer.concat([Buffer.of(0xc2, ...length), body])));
      }),
      FUZZ,
    );
  });
});

/** A packet length in one or two bytes (RFC 4880, section 4.2.2). */
const shortest = (length: number): number[] =>
  length < 192 ? [length] : [((length - 192) >> 8) + 192, length - 192];
