/** Client of etcd's JSON gateway (/v3/...), so no gRPC descriptors of etcd are needed. */
import http from 'node:http';
import { createInterface } from 'node:readline';
import { text as readText } from 'node:stream/consumers';
import { parseJson } from '../../platform/plumbing/parse-json';
import { EtcdMembershipError, type MembershipProblem } from './etcd-engine';
import { EtcdUnavailableError } from './etcd-store';

const TIMEOUT_MS = 5_000;

export type Json = Record<string, unknown>;

export class GatewayClient {
  private readonly agent = new http.Agent({ keepAlive: true, maxSockets: 16 });

  constructor(private readonly socketPath: string) {}

  async call(path: string, body: Json, timeoutMs = TIMEOUT_MS): Promise<Json> {
    const response = await this.open(path, body, timeoutMs);
    const text = await readText(response);
    const answer = parseJson(text) as Json | undefined;
    if (answer === undefined) {
      throw new EtcdUnavailableError(`etcd answered ${response.statusCode}: ${text.slice(0, 200)}`);
    }
    if (response.statusCode === 200) {
      return answer;
    }
    throw asError(textOf(answer.error) || textOf(answer.message) || text);
  }

  /** Passes on a server stream's messages until it is cancelled or the connection is lost. */
  async stream(
    path: string,
    body: Json,
    onMessage: (message: Json) => void,
    onLost: () => void,
  ): Promise<() => void> {
    const response = await this.open(path, body, 0);
    let rest = '';
    let ended = false;
    response.setEncoding('utf8');
    response.on('data', (chunk: string) => {
      const lines = (rest + chunk).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) {
        if (line !== '' && !ended) {
          onMessage(JSON.parse(line) as Json);
        }
      }
    });
    response.on('error', () => undefined);
    response.once('close', () => {
      if (!ended) {
        onLost();
      }
    });
    return () => {
      ended = true;
      response.destroy();
    };
  }

  /** Yields the messages of a finite server stream. */
  async *messages(path: string, body: Json): AsyncIterable<Json> {
    const response = await this.open(path, body, 0);
    try {
      for await (const line of createInterface({ input: response })) {
        if (line !== '') {
          yield JSON.parse(line) as Json;
        }
      }
    } finally {
      // readline keeps its input open for a reader that has left, and would throw the input's next error at nobody.
      response.destroy();
    }
  }

  close(): void {
    this.agent.destroy();
  }

  private open(path: string, body: Json, timeoutMs: number): Promise<http.IncomingMessage> {
    const data = JSON.stringify(body);
    return new Promise((resolve, reject) => {
      const request = http.request(
        {
          socketPath: this.socketPath,
          path,
          method: 'POST',
          // A stream keeps its connection open, so it must not take one from the pool.
          agent: timeoutMs === 0 ? false : this.agent,
          headers: { 'content-type': 'application/json', 'content-length': Buffer.byteLength(data) },
        },
        resolve,
      );
      if (timeoutMs > 0) {
        request.setTimeout(timeoutMs, () => request.destroy(new Error('etcd timed out')));
      }
      request.on('error', (error) => reject(new EtcdUnavailableError(error.message)));
      request.end(data);
    });
  }
}

const PROBLEMS: readonly (readonly [RegExp, MembershipProblem])[] = [
  [/member not found|bad leader transferee/, 'not-found'],
  [/too many learner/, 'too-many-learners'],
  [/in sync with leader|can only promote a learner/, 'learner-not-ready'],
  [/unhealthy cluster|not enough started members/, 'unhealthy'],
  [/permanently removed|removed from the cluster/, 'removed'],
];

function asError(text: string): Error {
  const problem = PROBLEMS.find(([pattern]) => pattern.test(text))?.[1];
  return problem === undefined ? new EtcdUnavailableError(text) : new EtcdMembershipError(problem, text);
}

/** etcd's JSON gateway sends 64-bit numbers as strings, and omits zero and empty values. */
export function textOf(value: unknown): string {
  return typeof value === 'string' || typeof value === 'number' ? String(value) : '';
}

export function bigintOf(value: unknown): bigint {
  return BigInt(textOf(value) || 0);
}

export function toBase64(text: string): string {
  return Buffer.from(text, 'utf8').toString('base64');
}

export function fromBase64(text: unknown): string {
  return Buffer.from(textOf(text), 'base64').toString('utf8');
}
