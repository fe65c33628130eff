import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fetchCa } from './fetch-ca';
import { AgentLog } from './agent-log';
import { BackOff } from './back-off';
import { LocalProviderService } from '../check/local-provider-service';

let caPem: string;
let dir: string;
let server: Server;
let answers: RequestListener[];
let asked: number;
let lines: string[];

beforeAll(async () => {
  ({ caPem } = await LocalProviderService.create());
});

beforeEach(async () => {
  dir = mkdtempSync(path.join(tmpdir(), 'quorate-ca-'));
  answers = [];
  asked = 0;
  lines = [];
  server = createServer((request, response) => {
    asked += 1;
    (answers.shift() ?? ((_, last) => last.end(caPem)))(request, response);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
});

afterEach(() => {
  server.close();
  rmSync(dir, { recursive: true });
});

function fetchInto(name: string, signal = new AbortController().signal): Promise<void> {
  return fetchCa({
    caUrl: `http://127.0.0.1:${(server.address() as AddressInfo).port}/api/v1/provider-ca`,
    caFile: path.join(dir, name),
    log: new AgentLog((line) => lines.push(line)),
    signal,
    backOff: new BackOff({ firstMs: 1, maxMs: 1 }),
  });
}

it('retries until the server returns a certificate, and logs each reason once', async () => {
  answers = [
    (request) => request.socket.destroy(),
    (_, response) => response.writeHead(503).end(),
    (_, response) => response.writeHead(503).end(),
    (_, response) => response.end('<html>Welcome</html>'),
  ];
  await fetchInto('state/ca.pem');
  expect(readFileSync(path.join(dir, 'state/ca.pem'), 'utf8')).toBe(caPem);
  expect(lines.map((line) => (JSON.parse(line) as { reason?: string }).reason)).toEqual([
    expect.any(String),
    'HTTP 503',
    'the response contains no certificate',
    undefined,
  ]);
});

it('does not download the CA again once it is stored', async () => {
  await fetchInto('ca.pem');
  await fetchInto('ca.pem');
  expect(asked).toBe(1);
});

it('names a port that fetch cannot reach instead of retrying, unless the CA is already stored', async () => {
  const source = {
    caUrl: 'http://127.0.0.1:10080/api/v1/provider-ca',
    caFile: path.join(dir, 'ca.pem'),
    log: new AgentLog((line) => lines.push(line)),
    signal: AbortSignal.timeout(30_000),
  };
  await expect(fetchCa(source)).rejects.toThrow(/AGENT_CA_URL names port 10080, .*or set AGENT_CA_FILE/);
  await fetchInto('ca.pem');
  await expect(fetchCa(source)).resolves.toBeUndefined();
});

it('stops retrying when the agent stops', async () => {
  const stopping = new AbortController();
  answers = [() => stopping.abort()];
  await fetchInto('ca.pem', stopping.signal);
  expect([asked, existsSync(path.join(dir, 'ca.pem'))]).toEqual([1, false]);
});
