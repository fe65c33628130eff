import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { brotliCompressSync } from 'node:zlib';
import { serveConsole } from './console';
import { createFastifyAdapter } from './fastify-adapter';
import { RELEASE } from '../release';

describe('the pages of the console', () => {
  const dir = mkdtempSync(path.join(tmpdir(), 'quorate-console-'));
  const script = 'export const answer = 42;';
  const fastify = createFastifyAdapter().getInstance();
  beforeAll(() => {
    mkdirSync(path.join(dir, 'assets'));
    writeFileSync(path.join(dir, 'index.html'), '<meta name="csp-nonce" content="__CSP_NONCE__" />');
    writeFileSync(path.join(dir, 'assets/index-abc.js'), script);
    writeFileSync(path.join(dir, 'assets/index-abc.js.br'), brotliCompressSync(script));
    serveConsole(fastify, { dir, isSecure: true });
    fastify.get('/api/v1/whoami', () => ({ name: 'me' }));
    fastify.setNotFoundHandler((_request, reply) => reply.status(404).send({ code: 'NOT_FOUND' }));
  });
  afterAll(() => rmSync(dir, { recursive: true }));
  const get = (url: string, headers: Record<string, string> = { accept: 'text/html,*/*' }) =>
    fastify.inject({ method: 'GET', url, headers });

  test.each(['/', '/t/demo/clusters', '/t/demo/clusters/a.b?tab=timeline'])(
    'serves the page with a fresh CSP nonce at %s',
    async (url) => {
      const { statusCode, headers, body } = await get(url);
      const nonce = /content="([^"]+)"/.exec(body)?.[1];
      expect([statusCode, headers['content-type']]).toEqual([200, 'text/html; charset=utf-8']);
      expect(headers['content-security-policy']).toContain(`style-src 'self' 'nonce-${nonce}'`);
      expect(headers['content-security-policy']).not.toMatch(/unsafe|\*|http/);
      expect((await get(url)).body).not.toBe(body);
    },
  );

  test.each([
    { name: 'an unknown API path', url: '/api/v1/nothing' },
    { name: 'the API root', url: '/api' },
    { name: 'an asset of an older build', url: '/assets/index-old.js' },
    {
      name: 'a client that accepts only JSON',
      url: '/t/demo/clusters',
      headers: { accept: 'application/json' },
    },
    { name: 'a path traversal', url: '/assets/..%2f..%2fpackage.json' },
  ])('returns 404 instead of the page for $name', async ({ url, headers }) => {
    expect((await get(url, headers)).json()).toEqual({ code: 'NOT_FOUND' });
  });

  test('leaves API routes to the API', async () => {
    expect((await get('/api/v1/whoami')).json()).toEqual({ name: 'me' });
  });

  test.each(['/api/v1/whoami', '/api/v1/nothing'])('tells the console its release at %s', async (url) => {
    expect((await get(url)).headers['x-quorate-version']).toBe(RELEASE);
  });

  test.each([
    { accepts: 'gzip, deflate, br, zstd', encoding: 'br' },
    { accepts: 'gzip', encoding: undefined },
  ])('serves assets as immutable, with Brotli only if accepted: $accepts', async ({ accepts, encoding }) => {
    const { headers, rawPayload } = await get('/assets/index-abc.js', { 'accept-encoding': accepts });
    expect([headers['content-encoding'], headers['cache-control']]).toEqual([
      encoding,
      'public, max-age=31536000, immutable',
    ]);
    expect(rawPayload.equals(encoding === 'br' ? brotliCompressSync(script) : Buffer.from(script))).toBe(
      true,
    );
  });
});
