/** Reads SNI and ALPN from a TLS ClientHello. Layout: RFC 8446 section 4.1.2, RFC 6066 section 3, RFC 7301. */

export type ServerName =
  | { readonly kind: 'name'; readonly host: string }
  | { readonly kind: 'more' }
  /** The data is not TLS, or its ClientHello has no server name. */
  | { readonly kind: 'none' };

const HANDSHAKE_RECORD = 22;
const CLIENT_HELLO = 1;
const SERVER_NAME_EXTENSION = 0;
const ALPN_EXTENSION = 16;
const RECORD_HEADER = 5;
/** The limit fits every real ClientHello, including those with post-quantum key shares. */
export const MAX_HELLO_BYTES = 16 * 1024;

class Truncated extends Error {}

/** Reads big-endian numbers and length-prefixed fields. Reading past the end means the data is incomplete. */
class Cursor {
  private at = 0;
  constructor(private readonly bytes: Buffer) {}

  get left(): number {
    return this.bytes.length - this.at;
  }
  take(length: number): Buffer {
    if (this.left < length) {
      throw new Truncated();
    }
    this.at += length;
    return this.bytes.subarray(this.at - length, this.at);
  }
  number(size: 1 | 2 | 3): number {
    return this.take(size).readUIntBE(0, size);
  }
  rest(): Buffer {
    return this.take(this.left);
  }
  field(lengthSize: 1 | 2 | 3): Cursor {
    return new Cursor(this.take(this.number(lengthSize)));
  }
}

/** Joins the handshake bytes of the leading TLS records, since a ClientHello may span several. */
function handshakeBytes(received: Buffer): Buffer | undefined {
  const parts: Buffer[] = [];
  for (let at = 0; at + RECORD_HEADER <= received.length; ) {
    if (received[at] !== HANDSHAKE_RECORD || received[at + 1] !== 3) {
      return parts.length > 0 ? Buffer.concat(parts) : undefined;
    }
    const end = at + RECORD_HEADER + received.readUInt16BE(at + 3);
    parts.push(received.subarray(at + RECORD_HEADER, end));
    at = end;
  }
  return Buffer.concat(parts);
}

export const isTls = (received: Buffer): boolean => received[0] === HANDSHAKE_RECORD;

export function readServerName(received: Buffer): ServerName {
  if (received.length > 0 && !isTls(received)) {
    return { kind: 'none' };
  }
  const handshake = handshakeBytes(received);
  if (handshake === undefined) {
    return { kind: 'none' };
  }
  try {
    const names = findExtension(new Cursor(handshake), SERVER_NAME_EXTENSION)?.field(2);
    return names?.number(1) === 0
      ? { kind: 'name', host: names.field(2).rest().toString('latin1').toLowerCase() }
      : { kind: 'none' };
  } catch (error) {
    if (error instanceof Truncated) {
      return received.length >= MAX_HELLO_BYTES ? { kind: 'none' } : { kind: 'more' };
    }
    throw error;
  }
}

/** The ALPN protocol that the client prefers. Undefined for a malformed or incomplete ClientHello too. */
export function readFirstProtocol(received: Buffer): string | undefined {
  const handshake = new Cursor(handshakeBytes(received) ?? Buffer.alloc(0));
  try {
    return findExtension(handshake, ALPN_EXTENSION)?.field(2).field(1).rest().toString('latin1');
  } catch {
    return undefined;
  }
}

function findExtension(handshake: Cursor, wanted: number): Cursor | undefined {
  if (handshake.number(1) !== CLIENT_HELLO) {
    return undefined;
  }
  const hello = handshake.field(3);
  hello.take(2 + 32); // skip the version and random
  hello.field(1); // skip the session ID
  hello.field(2); // skip the cipher suites
  hello.field(1); // skip the compression methods
  const extensions = hello.left === 0 ? hello : hello.field(2);
  while (extensions.left > 0) {
    const type = extensions.number(2);
    const body = extensions.field(2);
    if (type === wanted) {
      return body;
    }
  }
  return undefined;
}
