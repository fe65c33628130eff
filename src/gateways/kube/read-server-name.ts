/** Reads SNI and ALPN from a TLS ClientHello. Layout: RFC 8446 section 4.1.2, RFC 6066 section 3, RFC 7301. */

export type ServerName =
  | { readonly kind: 'name'; readonly host: string }
  | { readonly kind: 'more' }
  /** The data is not TLS, or its ClientHello is malformed, too large or has no server name. */
  | { readonly kind: 'none' };

const HANDSHAKE_RECORD = 22;
const CLIENT_HELLO = 1;
const SERVER_NAME_EXTENSION = 0;
const ALPN_EXTENSION = 16;
const RECORD_HEADER = 5;
/** The limit fits every real ClientHello, including those with post-quantum key shares. */
export const MAX_HELLO_BYTES = 16 * 1024;
/** Clients use one record or a few. Without a limit, each arriving byte could cost a walk over thousands. */
const MAX_RECORDS = 64;

class Truncated extends Error {}

/** Reads big-endian numbers and length-prefixed fields. Throws Truncated when it reads past the end. */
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

/** Joins a ClientHello from the leading TLS records, since it may span several. */
function helloIn(all: Buffer): Cursor | 'more' | 'none' {
  const received = all.subarray(0, MAX_HELLO_BYTES);
  const parts: Buffer[] = [];
  let hasEnded = received.length === MAX_HELLO_BYTES || (received.length > 0 && !isTls(received));
  for (let at = 0; at + RECORD_HEADER <= received.length;) {
    if (received[at] !== HANDSHAKE_RECORD || received[at + 1] !== 3 || parts.length === MAX_RECORDS) {
      hasEnded = true;
      break;
    }
    const end = at + RECORD_HEADER + received.readUInt16BE(at + 3);
    parts.push(received.subarray(at + RECORD_HEADER, end));
    at = end;
  }
  const handshake = new Cursor(Buffer.concat(parts));
  return (
    unlessTruncated(() => (handshake.number(1) === CLIENT_HELLO ? handshake.field(3) : 'none')) ??
    (hasEnded ? 'none' : 'more')
  );
}

function unlessTruncated<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof Truncated) {
      return undefined;
    }
    throw error;
  }
}

export const isTls = (received: Buffer): boolean => received[0] === HANDSHAKE_RECORD;

export function readServerName(received: Buffer): ServerName {
  const hello = helloIn(received);
  if (typeof hello === 'string') {
    return { kind: hello };
  }
  const host = unlessTruncated(() => {
    const names = findExtension(hello, SERVER_NAME_EXTENSION)?.field(2);
    return names?.number(1) === 0 ? names.field(2).rest().toString('latin1').toLowerCase() : undefined;
  });
  return host === undefined ? { kind: 'none' } : { kind: 'name', host };
}

/** The ALPN protocol that the client prefers. Undefined for a malformed or incomplete ClientHello too. */
export function readFirstProtocol(received: Buffer): string | undefined {
  const hello = helloIn(received);
  return typeof hello === 'string'
    ? undefined
    : unlessTruncated(() =>
        findExtension(hello, ALPN_EXTENSION)?.field(2).field(1).rest().toString('latin1'),
      );
}

function findExtension(hello: Cursor, wanted: number): Cursor | undefined {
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
