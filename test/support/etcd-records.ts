/** Secrets as kube-apiserver and etcd store them. test/contract/copy-tokens.spec.ts covers the real programs. */
import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { secretbox } from '@noble/ciphers/salsa.js';

export const SECRETS_KEY = Buffer.alloc(32, 7).toString('base64');
export const ACCOUNT_TOKEN = 'kubernetes.io/service-account-token';

const field = (number: number, bytes: Uint8Array | string): Uint8Array =>
  new BinaryWriter().tag(number, WireType.LengthDelimited).bytes(Buffer.from(bytes)).finish();

export function encryptedSecret(type: string, data: Uint8Array | string = 'data', key = SECRETS_KEY): Buffer {
  const secret = Buffer.concat([field(1, 'metadata'), field(2, data), field(2, 'more'), field(3, type)]);
  return encrypt(Buffer.concat([Buffer.from('k8s\0'), field(1, 'v1'), field(2, secret)]), key);
}

export function encrypt(stored: Buffer, key = SECRETS_KEY): Buffer {
  const nonce = Buffer.alloc(24, 1);
  const box = secretbox(Buffer.from(key, 'base64'), nonce).seal(stored);
  return Buffer.concat([Buffer.from('k8s:enc:secretbox:v1:key2:'), nonce, box]);
}

/** An entry of etcd's bucket of revisions. Without a value, it is a deletion. */
export function revisionOf(number: number, key: string, value?: Buffer): { key: Buffer; value: Buffer } {
  const revision = Buffer.concat([Buffer.alloc(8), Buffer.from('_'), Buffer.alloc(8)]);
  revision.writeBigInt64BE(BigInt(number));
  return value === undefined
    ? { key: Buffer.concat([revision, Buffer.from('t')]), value: Buffer.from(field(1, key)) }
    : {
        key: revision,
        value: Buffer.concat([field(1, key), Buffer.from([0x10, 2, 0x18, 2]), field(5, value)]),
      };
}
