/**
 * The key with which a provider signs its calls to the bridge. Omni's client reads an OpenPGP key and sends OpenPGP
 * signatures (RFC 4880). The bridge creates the key, so it needs only version 4 packets with Ed25519.
 */
import { createHash, generateKeyPairSync, sign, verify } from 'node:crypto';
import { z } from 'zod';

const NAME = 'quorate-bridge';
const PACKET = { signature: 2, secretKey: 5, userId: 13 } as const;
const SUBPACKET = { created: 2, issuer: 16, hashes: 21, keyFlags: 27, fingerprint: 33 } as const;
const VERSION = 4;
const BINARY_SIGNATURE = 0;
const CERTIFICATION = 0x13;
const CERTIFY_AND_SIGN = 3;
const EDDSA = 22;
/** The curve's object identifier, after its length. */
const ED25519_OID = Buffer.from('092b06010401da470f01', 'hex');
/** The size of each half of an Ed25519 signature. */
const HALF_BYTES = 32;
const SHA256 = 8;
const SHA384 = 9;
const SHA512 = 10;
const HASHES: Readonly<Record<number, string>> = {
  [SHA256]: 'sha256',
  [SHA384]: 'sha384',
  [SHA512]: 'sha512',
};
/** The high bits of a packet's first byte. The low bits hold its tag. */
const NEW_FORMAT = 0xc0;
/** From this value on, the first byte of a packet's length is followed by a second. */
const TWO_BYTE_LENGTH = 192;
/** The packet's length is in the four bytes after this one. */
const FIVE_BYTE_LENGTH = 0xff;
/** Marks a curve point that is in the curve's own encoding. */
const NATIVE_POINT = 0x40;
const UNENCRYPTED = 0;
/** The byte that precedes each part in the input of a hash. */
const HASH_PREFIX = { publicKey: 0x99, userId: 0xb4, trailerLength: 0xff } as const;
/** A signature repeats this many bytes of its digest. */
const DIGEST_CHECK_BYTES = 2;
const KEY_ID_BYTES = 8;
/** Omni's limit on the age of a signature. */
const MAX_SKEW_SECONDS = 300;
/** The key is dated back, so that it stays valid if the clock is corrected. */
const KEY_AGE_SECONDS = 86_400;

const Payload = z.object({
  method: z.string(),
  headers: z.object({ 'x-sidero-timestamp': z.tuple([z.string()]) }),
});

function uint(value: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  bytes.writeUIntBE(value, 0, length);
  return bytes;
}

const join = (...parts: readonly (number | Uint8Array)[]): Buffer =>
  Buffer.concat(parts.map((part) => (typeof part === 'number' ? Buffer.of(part) : part)));
const packet = (tag: number, body: Buffer): Buffer =>
  join(NEW_FORMAT | tag, FIVE_BYTE_LENGTH, uint(body.length, 4), body);
const subpacket = (type: number, body: Buffer): Buffer => join(body.length + 1, type, body);
const counted = (body: Buffer): Buffer => join(uint(body.length, 2), body);

/** A multiprecision integer: its length in bits, then its bytes without leading zeros. */
function mpi(bytes: Buffer): Buffer {
  const digits = bytes.subarray(bytes.findIndex((byte) => byte !== 0));
  const bitsOfFirst = digits.readUInt8().toString(2).length;
  return join(uint(bitsOfFirst + 8 * (digits.length - 1), 2), digits);
}

const digestOf = (hash: string, data: Buffer, signedFields: Buffer): Buffer =>
  createHash(hash)
    .update(join(data, signedFields, VERSION, HASH_PREFIX.trailerLength, uint(signedFields.length, 4)))
    .digest();

/** Skips a packet's tag and length. */
function bodyOf(bytes: Buffer): Buffer {
  const first = bytes.readUInt8(1);
  if (first === FIVE_BYTE_LENGTH) {
    return bytes.subarray(1 + 5);
  }
  return bytes.subarray(first < TWO_BYTE_LENGTH ? 1 + 1 : 1 + 2);
}

export class ServiceAccount {
  private readonly keys = generateKeyPairSync('ed25519');
  /** The value of OMNI_SERVICE_ACCOUNT_KEY. */
  readonly key = Buffer.from(JSON.stringify({ name: NAME, pgp_key: this.armoredKey() })).toString('base64');

  /** Whether the headers hold this account's recent signature for a call of `method`. */
  hasSigned(method: string, header: (name: string) => string): boolean {
    const payload = header('x-sidero-payload');
    const [, , , signature = ''] = header('x-sidero-signature').split(' ');
    try {
      if (!this.verify(Buffer.from(payload), Buffer.from(signature, 'base64'))) {
        return false;
      }
      const signed = Payload.parse(JSON.parse(payload));
      const ageSeconds = Date.now() / 1000 - Number(signed.headers['x-sidero-timestamp'][0]);
      return signed.method === method && Math.abs(ageSeconds) <= MAX_SKEW_SECONDS;
    } catch {
      return false; // a truncated packet, or a payload of another shape
    }
  }

  private verify(data: Buffer, bytes: Buffer): boolean {
    const body = bodyOf(bytes);
    // A signature starts with one byte each for its version, type, algorithm and hash.
    const hash = HASHES[body.readUInt8(3)];
    if (hash === undefined || !body.subarray(0, 3).equals(join(VERSION, BINARY_SIGNATURE, EDDSA))) {
      return false;
    }
    const skipSubpackets = (start: number): number => start + 2 + body.readUInt16BE(start);
    const signedLength = skipSubpackets(4);
    // The unsigned subpackets follow the signed ones.
    let at = skipSubpackets(signedLength) + DIGEST_CHECK_BYTES;
    const readHalf = (): Buffer => {
      const length = Math.ceil(body.readUInt16BE(at) / 8);
      at += 2 + length;
      return join(Buffer.alloc(HALF_BYTES - length), body.subarray(at - length, at));
    };
    const digest = digestOf(hash, data, body.subarray(0, signedLength));
    return verify(null, digest, this.keys.publicKey, join(readHalf(), readHalf()));
  }

  private armoredKey(): string {
    const { x = '', d = '' } = this.keys.privateKey.export({ format: 'jwk' });
    const created = uint(Math.floor(Date.now() / 1000) - KEY_AGE_SECONDS, 4);
    const publicKey = join(
      VERSION,
      created,
      EDDSA,
      ED25519_OID,
      mpi(join(NATIVE_POINT, Buffer.from(x, 'base64url'))),
    );
    const secret = mpi(Buffer.from(d, 'base64url'));
    const checksum = secret.reduce((sum, byte) => sum + byte, 0);
    const userId = Buffer.from(NAME);
    const packets = join(
      packet(PACKET.secretKey, join(publicKey, UNENCRYPTED, secret, uint(checksum, 2))),
      packet(PACKET.userId, userId),
      packet(
        PACKET.signature,
        this.certify(join(HASH_PREFIX.publicKey, counted(publicKey)), userId, created),
      ),
    );
    const lines = packets.toString('base64').replace(/.{1,64}/g, '$&\n');
    return `-----BEGIN PGP PRIVATE KEY BLOCK-----\n\n${lines}-----END PGP PRIVATE KEY BLOCK-----\n`;
  }

  /** The self-signature that binds the user ID to the key, and allows the key to sign. */
  private certify(publicKey: Buffer, userId: Buffer, created: Buffer): Buffer {
    const fingerprint = createHash('sha1').update(publicKey).digest();
    const subpackets = join(
      subpacket(SUBPACKET.created, created),
      subpacket(SUBPACKET.keyFlags, join(CERTIFY_AND_SIGN)),
      subpacket(SUBPACKET.hashes, join(SHA256)),
      subpacket(SUBPACKET.issuer, fingerprint.subarray(-KEY_ID_BYTES)),
      subpacket(SUBPACKET.fingerprint, join(VERSION, fingerprint)),
    );
    const fields = join(VERSION, CERTIFICATION, EDDSA, SHA256, counted(subpackets));
    const digest = digestOf(
      'sha256',
      join(publicKey, HASH_PREFIX.userId, uint(userId.length, 4), userId),
      fields,
    );
    const signature = sign(null, digest, this.keys.privateKey);
    const halves = [signature.subarray(0, HALF_BYTES), signature.subarray(HALF_BYTES)].map(mpi);
    const unsignedSubpackets = counted(Buffer.alloc(0));
    return join(fields, unsignedSubpackets, digest.subarray(0, DIGEST_CHECK_BYTES), ...halves);
  }
}
