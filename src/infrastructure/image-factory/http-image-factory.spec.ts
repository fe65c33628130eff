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

test.each(['', '/', '/factory', '/factory/'])('asks below %j for the versions', async (path) => {
  answer = (_request, response) => void response.end('["v1.13.9", "v1.14.0-rc.1"]');
  await expect(list({ path })).resolves.toEqual(['v1.13.9', 'v1.14.0-rc.1']);
  expect(asked).toEqual([`GET ${path.replace(/\/$/, '')}/versions`]);
});

test.each<[string, RequestListener, string]>([
  ['an error', (_request, response) => void response.writeHead(500).end('[]'), 'HTTP 500'],
  [
    'a way elsewhere',
    (_request, response) => void response.writeHead(302, { location: 'http://127.0.0.1:1/' }).end(),
    '',
  ],
  ['no JSON', (_request, response) => void response.end('<html>'), 'not a list'],
  ['no list', (_request, response) => void response.end('{"versions": []}'), 'not a list'],
  ['a list of other things', (_request, response) => void response.end('[1, null]'), 'not a list'],
  [
    'too much',
    (_request, response) => void response.end(`["${'1'.repeat(1024 * 1024)}"]`),
    'exceeds 1048576 bytes',
  ],
  ['nothing', (request) => void request.socket.destroy(), ''],
  ['nothing in time', () => undefined, 'timeout'],
])('a factory that answers %s is not available', async (_name, listener, message) => {
  answer = listener;
  await expect(list({ timeoutMs: 300 })).rejects.toMatchObject({
    kind: 'unavailable',
    code: 'IMAGE_FACTORY_UNAVAILABLE',
    message: expect.stringContaining(message),
  });
  expect(asked).toEqual(['GET /versions']);
});

test('an abort does not wait for it', async () => {
  answer = () => undefined;
  await expect(list({ signal: AbortSignal.abort() })).rejects.toMatchObject({ kind: 'unavailable' });
});
