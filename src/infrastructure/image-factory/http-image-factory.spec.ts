import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { HttpImageFactory } from './http-image-factory';

let server: Server;
let answer: RequestListener;
let asked: string[];

beforeEach((done) => {
  asked = [];
  server = createServer((request, response) => {
    asked.push(`${request.method} ${request.url}`);
    answer(request, response);
  }).listen(0, '127.0.0.1', () => done());
});
afterEach((done) => {
  server.closeAllConnections();
  server.close(() => done());
});

const list = (options: { timeoutMs?: number; path?: string; signal?: AbortSignal } = {}) => {
  const { port } = server.address() as AddressInfo;
  const { path = '', signal = new AbortController().signal, ...rest } = options;
  return new HttpImageFactory({ url: `http://127.0.0.1:${port}${path}`, ...rest }).listVersions(signal);
};

test.each(['', '/', '/factory', '/factory/'])('requests /versions below the base path %j', async (path) => {
  answer = (_request, response) => void response.end('["v1.13.9", "v1.14.0-rc.1"]');
  await expect(list({ path })).resolves.toEqual(['v1.13.9', 'v1.14.0-rc.1']);
  expect(asked).toEqual([`GET ${path.replace(/\/$/, '')}/versions`]);
});

test.each<[string, RequestListener, string]>([
  ['HTTP 500', (_request, response) => void response.writeHead(500).end('[]'), 'HTTP 500'],
  [
    'a redirect',
    (_request, response) => void response.writeHead(302, { location: 'http://127.0.0.1:1/' }).end(),
    '',
  ],
  ['invalid JSON', (_request, response) => void response.end('<html>'), 'not a list'],
  [
    'an object instead of a list',
    (_request, response) => void response.end('{"versions": []}'),
    'not a list',
  ],
  ['a list of non-strings', (_request, response) => void response.end('[1, null]'), 'not a list'],
  [
    'more than 1 MiB',
    (_request, response) => void response.end(`["${'1'.repeat(1024 * 1024)}"]`),
    'exceeds 1048576 bytes',
  ],
  ['a closed connection', (request) => void request.socket.destroy(), ''],
  ['no response before the timeout', () => undefined, 'timeout'],
])('%s from the factory is reported as unavailable', async (_name, listener, message) => {
  answer = listener;
  await expect(list(message === 'timeout' ? { timeoutMs: 300 } : {})).rejects.toMatchObject({
    kind: 'unavailable',
    code: 'IMAGE_FACTORY_UNAVAILABLE',
    message: expect.stringContaining(message),
  });
  expect(asked).toEqual(['GET /versions']);
});

test('an aborted request fails without waiting for the response', async () => {
  answer = () => undefined;
  await expect(list({ signal: AbortSignal.abort() })).rejects.toMatchObject({ kind: 'unavailable' });
});
