// Times one request, and what it does to another tenant's.
import { setTimeout as sleep } from 'node:timers/promises';

const PROBE_PAUSE_MS = 5;

/** @returns {Promise<{ ms: number, status: number, bytes: number }>} `body` is JSON text, and makes it a POST */
export async function send(url, token, path, body) {
  const headers = { authorization: `Bearer ${token}`, ...(body && { 'content-type': 'application/json' }) };
  const start = performance.now();
  const answer = await fetch(`${url}/api/v1${path}`, { method: body ? 'POST' : 'GET', headers, body });
  let bytes = 0;
  for await (const chunk of answer.body ?? []) bytes += chunk.length;
  return { ms: performance.now() - start, status: answer.status, bytes };
}

/** Like `send`, but throws unless the answer has `status`, because a quick error is no quick answer. */
export async function expectStatus(status, url, token, path, body) {
  const answer = await send(url, token, path, body);
  if (answer.status !== status) throw new Error(`${path} answered ${answer.status} instead of ${status}.`);
  return answer;
}

/** @returns what `work` returns, with `stall`: the longest that the neighbor waited for `GET /whoami` meanwhile */
export async function withStall(url, neighbor, work) {
  const done = new AbortController();
  const probe = async () => {
    let longest = 0;
    do {
      longest = Math.max(longest, (await expectStatus(200, url, neighbor.token, '/whoami')).ms);
      await sleep(PROBE_PAUSE_MS);
    } while (!done.signal.aborted);
    return longest;
  };
  const [stall, result] = await Promise.all([probe(), work().finally(() => done.abort())]);
  return { ...result, stall };
}

export const ms = (value) => `${value.toFixed(0)} ms`;
