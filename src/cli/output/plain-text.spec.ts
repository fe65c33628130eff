import { parse, parseAllDocuments } from 'yaml';
import { FakeApiServer } from '../../../test/fakes/api-server';
import { FakeTerminal } from '../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
beforeEach(async () => {
  server = await FakeApiServer.start();
  terminal = new FakeTerminal();
  const login = { QUORATE_ENDPOINT: server.url, QUORATE_TOKEN: 't0ken', QUORATE_TENANT: 'acme' };
  terminal.env = { ...terminal.env, ...login };
});
afterEach(async () => {
  terminal.remove();
  await server.stop();
});

describe.each(['001b', '009b', '0007', '000d', '202e', '2066', '200f', '061c'])('U+%s', (code) => {
  const control = String.fromCharCode(parseInt(code, 16));
  const text = `before${control}after`;
  const items = [{ id: text, state: 'Active', createdAt: '2026-06-01T11:00:00Z', expiresAt: null }];
  const ROUTE = 'GET tenants/acme/providers/rack/join-tokens';

  test.each(['table', 'name', 'json', 'yaml'])('is not printed with -o %s', async (format) => {
    server.on(ROUTE, { body: { items } });
    expect(await terminal.run('provider', 'tokens', 'rack', '-o', format)).toBe(0);
    expect(terminal.stdout).toMatch(/before.+after/);
    expect(terminal.stdout).not.toContain(control);
  });

  test.each(['json', 'yaml'])('keeps its value in %s', async (format) => {
    server.on(ROUTE, { body: { items } });
    await terminal.run('provider', 'tokens', 'rack', '-o', format);
    expect(parse(terminal.stdout)).toEqual({ items });
  });

  test('is not printed in an error', async () => {
    server.on(ROUTE, {
      status: 422,
      body: { status: 422, code: 'TEMPLATE_INVALID', title: text, detail: text },
    });
    await terminal.run('provider', 'tokens', 'rack');
    expect(terminal.stderr).toMatch(/before.+after/);
    expect(terminal.stderr).not.toContain(control);
  });
});

test('an exported template is escaped and keeps its values', async () => {
  const template = 'note: a\u202eb\nversion: 1.30\n---\nfile: |\n  c\u202ed\n';
  server.on('GET tenants/acme/clusters/shop/template', { body: { template, files: {} } });
  await terminal.run('template', 'export', 'shop');
  const values = (yaml: string): unknown[] => parseAllDocuments(yaml).map((one): unknown => one.toJS());
  expect(terminal.stdout).not.toContain('\u202e');
  expect(terminal.stdout).toContain('version: 1.30\n');
  expect(values(terminal.stdout)).toEqual(values(template));
});
