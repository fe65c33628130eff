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
