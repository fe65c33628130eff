/** Finds every revision of every Secret in a stream of etcd's database, in bounded memory and linear time. */
import { BinaryReader } from '@bufbuild/protobuf/wire';
import { secretbox } from '@noble/ciphers/salsa.js';

const KEY_PREFIX = Buffer.from('/registry/secrets/');
/** It is as long as `/registry/`, so nothing moves. etcd builds its index of keys when it starts. */
const HIDDEN_ROOT = '/replaced/';
/** Kubernetes limits a Secret's data to 1 MiB, and etcd a whole request to 1.5 MiB. */
const MAX_RECORD_BYTES = 2 * 1024 * 1024;

/** A revision is a protobuf message whose first field is the key: a tag, a length of one or two bytes, and the text. */
const KEY_TAG = 0x0a;
const VALUE_FIELD = 5;
/** bbolt stores the revision's number directly before the message. That of a deletion has one more byte. */
const NUMBER_BYTES = 17;
const SEPARATOR = '_'.charCodeAt(0);
const SEPARATOR_AT = 8;
const LEAD_BYTES = NUMBER_BYTES + 1 + 3;

const ENCRYPTED = Buffer.from('k8s:enc:secretbox:v1:key2:');
const NONCE_BYTES = 24;
/** Kubernetes stores `k8s\0`, and then a message whose second field is the object. */
const MAGIC_BYTES = 4;
const OBJECT_FIELD = 2;
const SECRET_TYPE_FIELD = 3;
/** An API server with `--storage-media-type=application/json` stores JSON instead. */
const JSON_START = '{'.charCodeAt(0);

export interface SecretRevision {
  /** As `namespace/name`. */
  readonly name: string;
  readonly number: bigint;
  /** Its position in the database. A free page can hold a revision that etcd no longer has. */
  readonly offset: number;
  /** Encrypted, and valid only during the visit. Undefined for a deletion. */
  readonly value: Buffer | undefined;
  /** Erases the value, and moves the revision to a key that Kubernetes does not read. */
  hide(): void;
}

type Visit = (revision: SecretRevision) => void;

/** Passes the database on, with the changes that `visit` has made. */
export async function* visitSecrets(
  database: AsyncIterable<Uint8Array>,
  visit: Visit,
): AsyncGenerator<Buffer> {
  let held: Uint8Array[] = [];
  let heldBytes = 0;
  let offset = 0;
  for await (const chunk of database) {
    held.push(chunk);
    heldBytes += chunk.length;
    if (heldBytes >= 2 * MAX_RECORD_BYTES) {
      // A revision that begins in the last bytes may be incomplete, so those wait for more.
      const bytes = Buffer.concat(held);
      const complete = bytes.length - MAX_RECORD_BYTES;
      visitRange(bytes, complete + LEAD_BYTES, offset, visit);
      held = [bytes.subarray(complete)];
      heldBytes = MAX_RECORD_BYTES;
      offset += complete;
      yield bytes.subarray(0, complete);
    }
  }
  const rest = Buffer.concat(held);
  visitRange(rest, rest.length, offset, visit);
  yield rest;
}

function visitRange(bytes: Buffer, end: number, offset: number, visit: Visit): void {
  let keyAt = bytes.indexOf(KEY_PREFIX, LEAD_BYTES);
  while (keyAt >= 0 && keyAt < end) {
    // An encrypted value never holds another key, so a forged length cannot have bytes read twice.
    const next = bytes.indexOf(KEY_PREFIX, keyAt + 1);
    const revision = readRevision(bytes.subarray(0, next < 0 ? bytes.length : next), keyAt, offset);
    if (revision !== undefined) {
      visit(revision);
    }
    keyAt = next;
  }
}

/** Undefined if the text at `keyAt` is no key, but part of another value. */
function readRevision(bytes: Buffer, keyAt: number, offset: number): SecretRevision | undefined {
  const start = [keyAt - 2, keyAt - 3].find((at) => bytes[at] === KEY_TAG);
  const key = start === undefined ? undefined : readField(bytes.subarray(start), 1);
  if (start === undefined || key?.byteOffset !== bytes.byteOffset + keyAt) {
    return undefined;
  }
  // A deletion ends after its key, and the next page's header could pass for a value.
  const isDeletion = bytes[start - NUMBER_BYTES + SEPARATOR_AT] !== SEPARATOR;
  const value = isDeletion ? undefined : readField(bytes.subarray(start), VALUE_FIELD);
  return {
    name: key.toString('utf8', KEY_PREFIX.length),
    number: bytes.readBigInt64BE(start - NUMBER_BYTES - (isDeletion ? 1 : 0)),
    offset: offset + keyAt,
    value,
    hide: () => {
      key.write(HIDDEN_ROOT);
      value?.fill(0);
    },
  };
}

/** A view of a field of a protobuf message whose fields are in order. Other bytes may follow the message. */
function readField(message: Uint8Array, wanted: number): Buffer | undefined {
  const reader = new BinaryReader(message);
  try {
    for (let last = 0; reader.pos < reader.len;) {
      const [field, wireType] = reader.tag();
      if (field < last || field > wanted) {
        break;
      }
      if (field === wanted) {
        const { buffer, byteOffset, length } = reader.bytes();
        return Buffer.from(buffer, byteOffset, length);
      }
      reader.skip(wireType);
      last = field;
    }
  } catch {
    // The message has ended.
  }
  return undefined;
}

/** The type of a Secret. Undefined if the key, which is in base64, does not open its value. */
export function readSecretType({ value }: SecretRevision, secretsKey: string): string | undefined {
  if (value?.subarray(0, ENCRYPTED.length).equals(ENCRYPTED) !== true) {
    return undefined;
  }
  const boxAt = ENCRYPTED.length + NONCE_BYTES;
  try {
    const box = secretbox(Buffer.from(secretsKey, 'base64'), value.subarray(ENCRYPTED.length, boxAt));
    return typeOf(box.open(value.subarray(boxAt)));
  } catch {
    return undefined;
  }
}

function typeOf(stored: Uint8Array): string | undefined {
  if (stored[0] === JSON_START) {
    return (JSON.parse(Buffer.from(stored).toString()) as { type?: string }).type;
  }
  const secret = readField(stored.subarray(MAGIC_BYTES), OBJECT_FIELD);
  return secret && readField(secret, SECRET_TYPE_FIELD)?.toString();
}
