import { readFileSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { RELEASE } from '../../src/platform/release';
import { createTestApi, type TestApi } from '../support/api';

interface Parameter {
  readonly in: string;
  readonly name: string;
}

describe('the API listener', () => {
  let api: TestApi;
  let admin: string;
  beforeAll(async () => {
    api = await createTestApi();
    admin = await api.token('acme', 'admin');
  });
  afterAll(() => api.close());

  test('a request without a token gets a 401 problem with code, help and request ID', async () => {
    const answer = await api.send('GET', 'tenants/acme/clusters');
    expect(answer.status).toBe(401);
    expect(answer.headers['content-type']).toContain('application/problem+json');
    expect(answer.headers['www-authenticate']).toBe('Bearer realm="quorate"');
    expect(answer.body).toEqual({
      type: '/problems/TOKEN_MISSING',
      title: 'No token was sent',
      status: 401,
      instance: `urn:quorate:request:${answer.headers['x-request-id']}`,
      code: 'TOKEN_MISSING',
      help: 'Send the header Authorization: Bearer <token>.',
      requestId: answer.headers['x-request-id'],
      retryable: false,
    });
  });

  test('keeps a valid request ID from the caller, and replaces an invalid one', async () => {
    const kept = await api.send('GET', 'options', {
      token: admin,
      headers: { 'x-request-id': 'my-request-1234' },
    });
    expect(kept.headers['x-request-id']).toBe('my-request-1234');
    const replaced = await api.send('GET', 'options', {
      token: admin,
      headers: { 'x-request-id': 'bad id\t"' },
    });
    expect(replaced.headers['x-request-id']).toMatch(/^[0-9a-f-]{36}$/);
  });

  test.each([
    {
      name: 'an unknown route',
      method: 'GET' as const,
      path: 'nowhere',
      code: 'ROUTE_NOT_FOUND',
      status: 404,
    },
    {
      name: 'a colon verb that does not exist',
      method: 'POST' as const,
      path: 'tenants/acme/templates:explode',
      code: 'ROUTE_NOT_FOUND',
      status: 404,
    },
    {
      name: 'a bad page size',
      method: 'GET' as const,
      path: 'tenants/acme/clusters?pageSize=0',
      code: 'REQUEST_INVALID',
      status: 422,
    },
    {
      name: 'an unknown query parameter',
      method: 'GET' as const,
      path: 'tenants/acme/clusters?colour=red',
      code: 'REQUEST_INVALID',
      status: 422,
    },
    {
      name: 'a forged page token',
      method: 'GET' as const,
      path: 'tenants/acme/clusters?pageToken=WyJhIl0.AAAA',
      code: 'PAGE_TOKEN_INVALID',
      status: 400,
    },
  ])('refuses $name', async ({ method, path, code, status }) => {
    const answer = await api.send(method, path, { token: admin, ...(method === 'POST' ? { body: {} } : {}) });
    expect([answer.status, answer.body.code]).toEqual([status, code]);
    expect(answer.headers['x-request-id']).toBeDefined();
  });

  test('refuses malformed JSON and an oversized body', async () => {
    const headers = { 'content-type': 'application/json' };
    const broken = await api.app.inject({
      method: 'POST',
      url: '/api/v1/tenants/acme/tokens',
      headers: { ...headers, authorization: `Bearer ${admin}` },
      payload: '{"name": ',
    });
    expect([broken.statusCode, broken.json<{ code: string }>().code]).toEqual([400, 'BODY_MALFORMED']);
    const large = await api.send('POST', 'tenants/acme/tokens', {
      token: admin,
      body: { name: 'x'.repeat(2_200_000) },
    });
    expect([large.status, large.body.code]).toEqual([413, 'BODY_TOO_LARGE']);
  });

  test.each([
    { name: 'a DELETE', method: 'DELETE' as const, path: 'tokens/nobody', status: 404 },
    {
      name: 'a chunked DELETE',
      method: 'DELETE' as const,
      path: 'tokens/nobody',
      status: 404,
      chunked: true,
    },
    {
      name: 'a POST with an optional body',
      method: 'POST' as const,
      path: 'clusters/none/kubeconfig',
      status: 404,
    },
    { name: 'a POST with a required body', method: 'POST' as const, path: 'tokens', status: 422 },
  ])(
    'treats an empty body with a content type as no body: $name',
    async ({ method, path, status, chunked }) => {
      const answer = await api.app.inject({
        method,
        url: `/api/v1/tenants/acme/${path}`,
        headers: {
          authorization: `Bearer ${admin}`,
          'content-type': 'application/json',
          ...(chunked ? { 'transfer-encoding': 'chunked' } : { 'content-length': '0' }),
        },
      });
      expect(answer.statusCode).toBe(status);
    },
  );

  test('names unknown fields by JSON pointer, and the version of the clients that fit', async () => {
    const answer = await api.send('POST', 'tenants/acme/tokens', {
      token: admin,
      body: { name: 'ci', role: 'viewer', 'a/b': 1 },
    });
    expect(answer.status).toBe(422);
    const remedy: unknown = expect.stringContaining(`install that of version ${RELEASE}`);
    expect(answer.body.errors).toEqual([
      expect.objectContaining({ path: '/a~1b', code: 'FIELD_UNKNOWN', remedy }),
    ]);
  });

  test.each(['templates:validate', 'templates%3Avalidate'])('routes the custom verb in %s', async (verb) => {
    const answer = await api.send('POST', `tenants/acme/${verb}`, {
      token: admin,
      body: { template: 'kind: Nonsense' },
    });
    expect([answer.status, answer.body.code]).toEqual([422, 'TEMPLATE_INVALID']);
  });

  test('documents itself as OpenAPI 3.1, with every reference resolved', async () => {
    const { body, status, text } = await api.send('GET', 'openapi.json');
    expect([status, body.openapi]).toEqual([200, '3.1.0']);
    const references = [...text.matchAll(/"#\/components\/schemas\/(\w+)"/g)].map((match) => match[1]);
    expect(references.length).toBeGreaterThan(20);
    const schemas = body.components.schemas as Record<string, object>;
    expect(references.filter((name) => schemas[name ?? ''] === undefined)).toEqual([]);
    expect(Object.keys(schemas).filter((name) => '$ref' in (schemas[name] ?? {}))).toEqual([]);
    expect(body.paths['/api/v1/tenants/{tenant}/templates:sync'].post.operationId).toBe('syncTemplate');
  });

  test('serves the same document as docs/reference/openapi.json', async () => {
    const kept = path.resolve(__dirname, '../../docs/reference/openapi.json');
    const { body } = await api.send('GET', 'openapi.json');
    expect(body).toEqual(JSON.parse(readFileSync(kept, 'utf8')));
  });

  test('documents every request header that it reads', async () => {
    const { body } = await api.send('GET', 'openapi.json');
    const items = Object.values(body.paths as Record<string, Record<string, { parameters: Parameter[] }>>);
    const documented = items
      .flatMap((item) => Object.values(item).flatMap(({ parameters }) => parameters))
      .filter((parameter) => parameter.in === 'header')
      .map(({ name }) => name.toLowerCase());
    const src = path.resolve(__dirname, '../../src');
    const sources = ['modules', 'platform'].flatMap((room) =>
      readdirSync(path.join(src, room), { recursive: true, encoding: 'utf8' })
        .filter((file) => file.endsWith('.ts') && !file.endsWith('.spec.ts'))
        .map((file) => readFileSync(path.join(src, room, file), 'utf8')),
    );
    const read = sources.flatMap((text) =>
      [...text.matchAll(/headers\['([\w-]+)'\]/g)].map(([, name]) => name),
    );
    expect(read).toContain('last-event-id');
    // Browsers and HTTP libraries set these headers themselves.
    const ofCallers = read.filter(
      (name) => name !== undefined && !/^(sec-|accept-|content-length$|transfer-encoding$)/.test(name),
    );
    expect(ofCallers.filter((name) => !documented.includes(name ?? ''))).toEqual([]);
  });
});
