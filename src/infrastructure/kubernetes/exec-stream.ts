/** Reads the WebSocket frames of a Kubernetes exec. The first byte of each message names its channel. */

export interface ExecStream {
  readonly stdout: string;
  /** The JSON Status that ends the command; empty until it has arrived. */
  readonly status: string;
  readonly isClosed: boolean;
}

const OPCODE = { continuation: 0, binary: 2, close: 8 } as const;
const CHANNEL = { stdout: 1, status: 3 } as const;

/** Parses all bytes received so far, and ignores an incomplete last frame. Throws on a frame that no exec sends. */
export function parseExecStream(bytes: Buffer): ExecStream {
  const messages: Buffer[][] = [];
  let parts: Buffer[] = [];
  let isClosed = false;
  for (let at = 0; at + 2 <= bytes.length && !isClosed;) {
    const opcode = bytes.readUInt8(at) & 0x0f;
    const isFinal = bytes.readUInt8(at) >= 0x80;
    const size = bytes.readUInt8(at + 1);
    if (size > 126) {
      throw new Error('the exec stream has a masked or oversized frame');
    }
    const start = at + (size === 126 ? 4 : 2);
    at = start + (size === 126 && start <= bytes.length ? bytes.readUInt16BE(at + 2) : size);
    if (at > bytes.length) {
      break;
    }
    isClosed = opcode === OPCODE.close;
    if (opcode === OPCODE.binary || opcode === OPCODE.continuation) {
      parts.push(bytes.subarray(start, at));
      if (isFinal) {
        messages.push(parts);
        parts = [];
      }
    }
  }
  const whole = messages.map((message) => Buffer.concat(message));
  const text = (channel: number): string =>
    Buffer.concat(whole.filter((one) => one[0] === channel).map((one) => one.subarray(1))).toString();
  return { stdout: text(CHANNEL.stdout), status: text(CHANNEL.status), isClosed };
}
