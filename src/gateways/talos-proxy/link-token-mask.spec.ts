import fc from 'fast-check';
import { chunkSizes, corrupt, edits, FUZZ, split } from '../../../test/support/fuzz';
import { Data } from '../../generated/proto/talos/common/common';
import { LinkKeys } from '../../modules/link/link-keys';
import { frameOf } from './grpc-wire';
import { LinkTokenMask } from './link-token-mask';

const ID = '0190a0a0-0000-7000-8000-000000000001';
const keys = new LinkKeys(Buffer.alloc(32));

/** A log in three messages, the second of them empty. */
function response(token: string, cut: number): Buffer {
  const log = `/?jointoken=${token}&grpc_tunnel=true ${'-'.repeat(100)} value: ${token}`;
  const messages = [log.slice(0, cut), '', log.slice(cut)].map((text) =>
    Data.encode(Data.fromPartial({ bytes: Buffer.from(text) })).finish(),
  );
  return Buffer.concat(messages.map((message) => frameOf(Buffer.from(message))));
}

test.each(['join', 'request', 'identity'] as const)(
  'masks only the signature of the %s token, wherever messages and chunks end',
  (kind) => {
    const token = keys.token(kind, ID);
    const masked = token.replace(/[^.]+$/, (signature) => 'x'.repeat(signature.length));
    for (let cut = 0; cut < 270; cut += 1) {
      for (const size of [1, 7, 1000]) {
        const bytes = response(token, cut);
        const mask = new LinkTokenMask();
        for (let at = 0; at < bytes.length; at += size) {
          mask.apply(bytes.subarray(at, at + size));
        }
        expect(bytes.toString('latin1')).toBe(response(masked, cut).toString('latin1'));
      }
    }
  },
);

test.each([String, encodeURIComponent])(
  "masks all of a provider's signed token but its fixed start",
  (encode) => {
    const data = {
      'omni.sidero.dev/infra-provider-id': ID,
      'omni.sidero.dev/machine-request': 'n'.repeat(63),
    };
    const token = encode(`v2:${btoa(JSON.stringify({ extra_data: data, signature: `${'?'.repeat(43)}=` }))}`);
    const masked = token.replace(/(?<=eyJleHRyYV9kYXRh).*/, (rest) => 'x'.repeat(rest.length));
    for (let cut = 0; cut < 900; cut += 37) {
      const bytes = response(token, cut);
      const mask = new LinkTokenMask();
      for (let at = 0; at < bytes.length; at += 7) {
        mask.apply(bytes.subarray(at, at + 7));
      }
      expect(bytes.toString('latin1')).toBe(response(masked, cut).toString('latin1'));
    }
  },
);

test('masking a corrupted response only turns bytes into x, however it is chunked', () => {
  const masked = (body: Buffer, sizes: number[]): Buffer => {
    const mask = new LinkTokenMask();
    const chunks = split(body, sizes);
    chunks.forEach((chunk) => mask.apply(chunk));
    return Buffer.concat(chunks);
  };
  fc.assert(
    fc.property(fc.nat(270), edits, chunkSizes, (cut, changes, sizes) => {
      const body = corrupt(response(keys.token('join', ID), cut), changes);
      const result = masked(body, sizes);
      expect(result.equals(masked(body, [Infinity]))).toBe(true);
      expect(result.filter((byte, at) => byte !== body[at]).toString()).toMatch(/^x{0,44}$/);
    }),
    FUZZ,
  );
});
