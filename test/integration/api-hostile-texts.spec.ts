/** Tests that no hostile text in a path, query or body causes an HTTP 5xx. */
import { createTestApi, type TestApi, managedTemplate } from '../support/api';

interface Parameter {
  readonly name: string;
  readonly in: 'path' | 'query' | 'header';
  readonly schema?: Schema;
}
interface Schema {
  readonly type?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
}
interface Operation {
  readonly operationId: string;
  readonly parameters?: readonly Parameter[];
  readonly requestBody?: { readonly content: Readonly<Record<string, { readonly schema: Schema }>> };
}
type Method = 'GET' | 'POST' | 'PUT' | 'DELETE';

const IN_URLS = [
  '%00',
  'a%00b',
  '%ff',
  '%E0%A4%A',
  '..%2f..',
  '%25%30%30',
  'x'.repeat(400),
  "'; --",
  '%F0%9F%92%A9',
  '0000-01-01T00:00:00Z',
];
const IN_BODIES = [
  '\0',
  'a\0b',
  '\ud800',
  '__proto__',
  'x'.repeat(100_000),
  '\u202e',
  '0000-01-01T00:00:00Z',
  '',
];
const API = '/api/v1/';
const TEMPLATE = managedTemplate('some-name');

/** A text of ours with a hostile one in it, wherever the schema takes texts: what is refused at once meets no query. */
const within = (schema: Schema, text: string): unknown =>
  schema.type === 'array' ? [within(schema.items ?? {}, text)] : `some-name ${text}`;

const titled = (texts: readonly string[]) =>
  texts.map((text) => [
    text.length > 40 ? `a text of ${text.length} characters` : JSON.stringify(text),
    text,
  ]);

describe('hostile texts', () => {
  let api: TestApi;
  let tokens: readonly string[];
  let calls = 0;
  let operations: readonly { method: Method; path: string; operation: Operation }[];
  beforeAll(async () => {
    api = await createTestApi();
    tokens = [await api.token('platform', 'platform-admin'), await api.token('acme', 'admin')];
    const { paths } = (await api.send('GET', 'openapi.json')).body as {
      paths: Record<string, Record<string, Operation>>;
    };
    operations = Object.entries(paths).flatMap(([path, methods]) =>
      Object.entries(methods).map(([method, operation]) => ({
        method: method.toUpperCase() as Method,
        path: path.replace(API, ''),
        operation,
      })),
    );
    const body = { template: TEMPLATE };
    expect((await api.send('POST', 'tenants/acme/templates:sync', { token: tokens[1], body })).status).toBe(
      202,
    );
  });
  afterAll(() => api.close());

  const fill = (path: string, replaced?: string, text = ''): string =>
    path.replaceAll(/\{(\w+)\}/g, (_, name: string) =>
      name === replaced ? text : name === 'tenant' ? 'acme' : 'some-name',
    );

  async function faults(method: Method, path: string, body?: unknown): Promise<string[]> {
    const found: string[] = [];
    for (const token of tokens) {
      const answer = await api.send(method, path, {
        token,
        ...(method === 'POST' || method === 'PUT' ? { body: body ?? {} } : {}),
      });
      const code = answer.status < 400 ? '' : String(answer.body?.code);
      // A code of ours, or none where nothing was wrong; the framework's own begin with FST_.
      if (answer.status >= 500 || !/^(?!FST_)[A-Z_]*$/.test(code)) {
        found.push(`${method} ${path.slice(0, 100)} ${answer.status} ${answer.text.slice(0, 100)}`);
      }
    }
    return found;
  }

  test.each(titled(IN_URLS))('%s in any URL parameter causes no server error', async (_title, text) => {
    const found: string[] = [];
    for (const { method, path, operation } of operations) {
      for (const parameter of operation.parameters ?? []) {
        if (parameter.in === 'path') {
          found.push(...(await faults(method, fill(path, parameter.name, text))));
        } else if (parameter.in === 'query') {
          found.push(...(await faults(method, `${fill(path)}?${parameter.name}=${text}`)));
        }
      }
    }
    expect(found).toEqual([]);
  });

  test.each([2 ** 31, Number.MAX_SAFE_INTEGER, -1])(
    '%d in any integer query parameter causes no server error',
    async (value) => {
      const paths = operations.flatMap(({ method, path, operation }) =>
        (operation.parameters ?? [])
          .filter(({ schema }) => schema?.type === 'integer')
          .map(({ name }) => ({ method, url: `${fill(path)}?${name}=${value}` })),
      );
      expect(paths.map(({ url }) => url)).toContain(
        `tenants/acme/clusters/some-name/template?generation=${value}`,
      );
      for (const { method, url } of paths) {
        expect(await faults(method, url)).toEqual([]);
      }
    },
  );

  test('every integer in a body has an upper limit', () => {
    const unbounded = operations.filter(({ operation }) =>
      JSON.stringify(operation.requestBody ?? {}).includes(`"maximum":${Number.MAX_SAFE_INTEGER}`),
    );
    expect(unbounded.map(({ path }) => path)).toEqual([]);
  });

  test.each(['v1.14.00', '01.14.0', '1.14.99999999999999999999', '1.14.0-01'])(
    'version %s is rejected everywhere',
    async (version) => {
      const [operator, admin] = tokens;
      const reason = 'a test';
      const upgrade = 'tenants/acme/clusters/some-name/upgrade';
      const requests: [string | undefined, Method, string, object][] = [
        [operator, 'POST', 'fleet/upgrades', { talosVersion: version, reason }],
        [operator, 'POST', 'fleet/upgrades', { kubernetesVersion: version, reason }],
        [operator, 'POST', `releases/${version}:withdraw`, { use: '1.13.8', reason }],
        [operator, 'POST', 'releases/1.13.9:withdraw', { use: version, reason }],
        [operator, 'POST', `releases/${version}:restore`, {}],
        [operator, 'PUT', 'version-policies/installation', { managedMinimum: version }],
        [admin, 'POST', `${upgrade}:start`, { talosVersion: version }],
        [admin, 'POST', `${upgrade}:start`, { kubernetesVersion: version }],
        [admin, 'POST', 'tenants/acme/templates:sync', { template: TEMPLATE.replace('v1.8.2', version) }],
        [admin, 'POST', 'tenants/acme/templates:sync', { template: TEMPLATE.replace('v1.31.1', version) }],
      ];
      for (const [token, method, path, body] of requests) {
        const { status, text } = await api.send(method, path, { token, body });
        expect([path, Math.floor(status / 100), text]).toEqual([
          path,
          4,
          expect.stringMatching(/version|release/i),
        ]);
      }
      for (const field of ['talosVersion', 'kubernetesVersion']) {
        const fleet = await api.send('POST', 'fleet/upgrades', {
          token: operator,
          body: { [field]: version, reason },
        });
        expect(fleet.text).toMatch(/must be a (?:major\.minor\.patch )?version/);
        expect(await faults('POST', `${upgrade}:plan`, { [field]: version })).toEqual([]);
        expect(await faults('GET', `tenants/acme/clusters?${field}=${version}`)).toEqual([]);
        expect(await faults('GET', `fleet/clusters?${field}=${version}`)).toEqual([]);
      }
    },
  );

  test.each(titled(IN_BODIES))('%s in any body field causes no server error', async (_title, text) => {
    const found: string[] = [];
    // Skip the freeze route, which would block all other operations.
    for (const { method, path, operation } of operations.filter((one) => one.path !== 'freeze')) {
      const schema = operation.requestBody?.content['application/json']?.schema;
      const properties = Object.entries(schema?.properties ?? {});
      for (const [property, kind] of properties) {
        for (const [role, hostile] of [
          ['viewer', text],
          ['viewer', within(kind, text)],
          ['admin', within(kind, text)],
        ]) {
          const valid = {
            name: `some-name-${(calls += 1)}`,
            role,
            template: TEMPLATE,
            reason: 'they asked for it',
            clusters: ['some-name'],
            [property]: hostile,
          };
          const body = Object.fromEntries(
            Object.entries(valid).filter(([name]) => properties.some(([one]) => one === name)),
          );
          found.push(...(await faults(method, fill(path), body)));
        }
      }
    }
    expect(found).toEqual([]);
  });
});
