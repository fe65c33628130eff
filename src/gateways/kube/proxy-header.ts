/** Reads the PROXY protocol header, version 1 or 2, with which a load balancer passes on its client's address. */
import type { Socket } from 'node:net';
import { parseAddress } from '../../domain/shared/ip-address';

const V1 = Buffer.from('PROXY ');
const V1_MAX_BYTES = 107;
const V2 = Buffer.from('\r\n\r\n\0\r\nQUIT\n');
const V2_FIXED_BYTES = 16;
const V2_COMMANDS = { local: 0x20, proxy: 0x21 };
/** The size of one address, by the code for TCP over IPv4 and over IPv6. */
const V2_ADDRESS_BYTES: Readonly<Record<number, number>> = { 0x11: 4, 0x21: 16 };

/** `source` is absent if the balancer opened the connection itself. */
export type ProxyHeader = { readonly length: number; readonly source?: string } | 'more' | 'invalid';

const beginsWith = (data: Buffer, signature: Buffer): boolean =>
  data.subarray(0, signature.length).equals(signature.subarray(0, data.length));

export function readProxyHeader(data: Buffer): ProxyHeader {
  if (beginsWith(data, V2)) {
    return readBinary(data);
  }
  return beginsWith(data, V1) ? readLine(data) : 'invalid';
}

function readLine(data: Buffer): ProxyHeader {
  const end = data.subarray(0, V1_MAX_BYTES).indexOf('\r\n');
  if (end < 0) {
    return data.length < V1_MAX_BYTES ? 'more' : 'invalid';
  }
  const [, protocol = '', source = ''] = data.toString('latin1', 0, end).split(' ');
  if (protocol === 'UNKNOWN') {
    return { length: end + 2 };
  }
  return /^TCP[46]$/.test(protocol) && parseAddress(source) !== undefined
    ? { length: end + 2, source }
    : 'invalid';
}

function readBinary(data: Buffer): ProxyHeader {
  const length = data.length < V2_FIXED_BYTES ? Infinity : V2_FIXED_BYTES + data.readUInt16BE(14);
  if (data.length < length) {
    return 'more';
  }
  if (data[12] === V2_COMMANDS.local) {
    return { length };
  }
  const size = V2_ADDRESS_BYTES[data.readUInt8(13)];
  if (data[12] !== V2_COMMANDS.proxy || size === undefined || length < V2_FIXED_BYTES + 2 * size) {
    return 'invalid';
  }
  const bytes = data.subarray(V2_FIXED_BYTES, V2_FIXED_BYTES + size);
  return {
    length,
    source: size === 4 ? bytes.join('.') : bytes.toString('hex').replace(/.{4}(?!$)/g, '$&:'),
  };
}

/** Consumes the header and returns the client's address. Undefined if the header is invalid or late. */
export function receiveProxyHeader(client: Socket, timeoutMs: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => client.destroy(), timeoutMs);
    let received = Buffer.alloc(0);
    const finish = (source?: string): void => {
      clearTimeout(timer);
      client.off('data', onData).off('close', onClose);
      resolve(source);
    };
    const onClose = (): void => finish();
    const onData = (chunk: Buffer): void => {
      received = Buffer.concat([received, chunk]);
      const header = readProxyHeader(received);
      if (header === 'invalid') {
        finish();
      } else if (header !== 'more') {
        finish(header.source ?? client.remoteAddress);
        client.pause().unshift(received.subarray(header.length));
      }
    };
    client.on('data', onData).on('close', onClose);
  });
}
