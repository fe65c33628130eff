import { isIPv6 } from 'node:net';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { WebSocket, type ClientOptions } from 'ws';
import { z } from 'zod';
import { parseJson } from '../../platform/plumbing/parse-json';
import { connectionTo, type KubernetesTarget } from './kubernetes-call';
import { failureMessage } from './kubernetes-response';

/** Only commands with a short output are run. */
const OUTPUT_LIMIT = 16 * 1024;
const PROTOCOLS = ['v5.channel.k8s.io', 'v4.channel.k8s.io'];
/** The first byte of each message names its channel. */
const CHANNEL = { stdout: 1, status: 3 } as const;
const Success = z.object({ status: z.literal('Success') });

/**
 * Runs a command over a WebSocket, as kubectl does, and returns its standard output.
 * @param path the pod's exec subresource, with the command in its query.
 * @throws if the command cannot run or fails. The message is untrusted and may contain IP addresses.
 */
export function execInPod(target: KubernetesTarget, path: string, deadline: number): Promise<string> {
  const host = isIPv6(target.host) ? `[${target.host}]` : target.host;
  const socket = new WebSocket(`wss://${host}:${target.port}${path}`, PROTOCOLS, {
    ...(connectionTo(target) as ClientOptions),
    maxPayload: OUTPUT_LIMIT,
    perMessageDeflate: false,
  });
  let timer: NodeJS.Timeout;
  return new Promise<string>((resolve, reject) => {
    const fail = (message: string): void => reject(new Error(message));
    // This counts the raw bytes, so that control frames and empty frames are limited too.
    const limit = (stream: Readable): void => {
      let bytes = 0;
      stream.prependListener('data', (chunk: Buffer) => {
        bytes += chunk.length;
        if (bytes > OUTPUT_LIMIT) {
          fail('the response is too large');
        }
      });
    };
    timer = setTimeout(() => fail('the request timed out'), Math.max(1, deadline - Date.now()));
    socket.on('error', reject);
    socket.on('close', () => fail('the connection was closed before the command ended'));
    socket.on('upgrade', (response) => socket.once('open', () => limit(response.socket)));
    socket.on('unexpected-response', (_, response) => {
      limit(response);
      text(response).then((body) => fail(failureMessage({ status: response.statusCode ?? 0, body })), reject);
    });
    const stdout: Buffer[] = [];
    socket.on('message', (message: Buffer) => {
      const content = message.subarray(1);
      if (message[0] === CHANNEL.stdout) {
        stdout.push(content);
      } else if (message[0] === CHANNEL.status && content.length > 0) {
        const body = content.toString();
        if (Success.safeParse(parseJson(body)).success) {
          resolve(Buffer.concat(stdout).toString());
        } else {
          fail(failureMessage({ status: 500, body }));
        }
      }
    });
  }).finally(() => {
    clearTimeout(timer);
    socket.terminate();
  });
}
