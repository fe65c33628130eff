/** A machine that sends malformed HTTP/2, as a tenant's machine may run any program. */
import { once } from 'node:events';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';

export type Fields = Readonly<Record<string, string>>;

const PREFACE_BYTES = 24;
const HEAD_BYTES = 9;
const DATA = 0;
const HEADERS = 1;
const RST_STREAM = 3;
const SETTINGS = 4;
const END_STREAM = 1;
const END_HEADERS = 4;

function frame(type: number, flags: number, stream: number, payload: Buffer): Buffer {
  const head = Buffer.alloc(HEAD_BYTES);
  head.writeUIntBE(payload.length, 0, 3);
  head.writeUInt8(type, 3);
  head.writeUInt8(flags, 4);
  head.writeUInt32BE(stream, 5);
  return Buffer.concat([head, payload]);
}

/** HPACK: literal fields that no table knows. */
const fieldsOf = (fields: Fields): Buffer =>
  Buffer.concat(
    Object.entries(fields).flatMap(([name, value]) => [
      Buffer.from([0, name.length]),
      Buffer.from(name),
      Buffer.from([value.length]),
      Buffer.from(value),
    ]),
  );

/** What it sends to a call, frame by frame. */
export const say = {
  headers: (fields: Fields) => (id: number) => frame(HEADERS, END_HEADERS, id, fieldsOf(fields)),
  trailers: (fields: Fields) => (id: number) =>
    frame(HEADERS, END_HEADERS | END_STREAM, id, fieldsOf(fields)),
  data: (bytes: Buffer) => (id: number) => frame(DATA, 0, id, bytes),
  reset: (code: number) => (id: number) => frame(RST_STREAM, 0, id, Buffer.from([0, 0, 0, code])),
};

export async function startMalformedMachine(
  answer: readonly ((id: number) => Buffer)[],
): Promise<{ readonly url: string; readonly server: Server }> {
  const server = createServer((socket: Socket) => {
    let received = Buffer.alloc(0);
    let at = PREFACE_BYTES;
    // Nothing of a request's body is taken.
    socket.write(frame(SETTINGS, 0, 0, Buffer.from([0, 4, 0, 0, 0, 0])));
    socket.on('error', () => undefined);
    socket.on('data', (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      while (
        received.length >= at + HEAD_BYTES &&
        received.length >= at + HEAD_BYTES + received.readUIntBE(at, 3)
      ) {
        if (received[at + 3] === HEADERS) {
          const id = received.readUInt32BE(at + 5);
          socket.write(Buffer.concat(answer.map((one) => one(id))));
        }
        at += HEAD_BYTES + received.readUIntBE(at, 3);
      }
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, server };
}
