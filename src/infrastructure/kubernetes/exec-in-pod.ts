import { randomBytes } from 'node:crypto';
import { request } from 'node:https';
import type { Readable } from 'node:stream';
import { z } from 'zod';
import { parseExecStream } from './exec-stream';
import { connectionTo, type KubernetesTarget } from './kubernetes-call';
import { failureMessage, parseJson } from './kubernetes-response';

/** Only commands with a short output are run. */
const OUTPUT_LIMIT = 16 * 1024;
const Success = z.object({ status: z.literal('Success') });

/**
 * Runs a command over a WebSocket, as kubectl does, and returns its standard output.
 * @param path the pod's exec subresource, with the command in its query.
 * @throws if the command cannot run or fails. The message is untrusted and may contain IP addresses.
 */
export function execInPod(target: KubernetesTarget, path: string, deadline: number): Promise<string> {
  const call = request({
    ...connectionTo(target),
    path,
    headers: {
      connection: 'Upgrade',
      upgrade: 'websocket',
      'sec-websocket-version': '13',
      'sec-websocket-key': randomBytes(16).toString('base64'),
      'sec-websocket-protocol': 'v5.channel.k8s.io, v4.channel.k8s.io',
    },
  });
  let timer: NodeJS.Timeout;
  let upgraded: Readable | undefined;
  return new Promise<string>((resolve, reject) => {
    timer = setTimeout(() => reject(new Error('the request timed out')), Math.max(1, deadline - Date.now()));
    call.on('error', reject);
    call.on('response', (response) => void readRefusal(response, response.statusCode ?? 0).catch(reject));
    call.on('upgrade', (_, socket, head) => {
      upgraded = socket;
      readOutput(socket, head).then(resolve, reject);
    });
    call.end();
  }).finally(() => {
    clearTimeout(timer);
    call.destroy();
    upgraded?.destroy();
  });
}

function append(received: Buffer, chunk: Buffer): Buffer {
  if (received.length + chunk.length > OUTPUT_LIMIT) {
    throw new Error('the response is too large');
  }
  return Buffer.concat([received, chunk]);
}

async function readRefusal(response: Readable, status: number): Promise<never> {
  let received: Buffer = Buffer.alloc(0);
  for await (const chunk of response) {
    received = append(received, chunk as Buffer);
  }
  throw new Error(failureMessage({ status, body: received.toString() }));
}

async function readOutput(socket: Readable, head: Buffer): Promise<string> {
  let received: Buffer = Buffer.alloc(0);
  socket.unshift(head);
  for await (const chunk of socket) {
    received = append(received, chunk as Buffer);
    const { stdout, status, isClosed } = parseExecStream(received);
    if (Success.safeParse(parseJson(status)).success) {
      return stdout;
    }
    if (status !== '') {
      throw new Error(failureMessage({ status: 500, body: status }));
    }
    if (isClosed) {
      break;
    }
  }
  throw new Error('the connection was closed before the command ended');
}
