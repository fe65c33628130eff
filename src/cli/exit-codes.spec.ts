import { problem, FakeApiServer } from '../../test/fakes/api-server';
import { useCli } from '../../test/fakes/cli';
import type { FakeTerminal } from '../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

describe('exit codes', () => {
  test.each([
    [401, 3],
    [403, 3],
    [404, 4],
    [409, 5],
    [412, 5],
    [422, 1],
    [429, 6],
    [500, 1],
    [503, 9],
  ])('HTTP %p exits with %p', async (status, code) => {
    server.on('GET tenants/acme/clusters', { status, body: problem(status, 'SOME_CODE', 'Some title') });
    expect(await terminal.run('cluster', 'list')).toBe(code);
    expect(terminal.stderr).toBe('Error: Some title [SOME_CODE]\nrequest req-1\n');
  });

  describe.each(['json', 'yaml'])('with -o %s the refusal is one line of JSON on stderr', (format) => {
    test.each([
      {
        name: 'a complete server problem',
        args: ['template', 'validate', '-f', 'shop.yaml'],
        code: 1,
        refusal: { code: 'TEMPLATE_INVALID', status: 422, errors: [{ path: 'size', line: 3 }] },
      },
      {
        name: 'a route that the server does not have',
        args: ['cluster', 'get', 'none'],
        code: 4,
        refusal: { code: 'ROUTE_NOT_FOUND', status: 404, requestId: 'req-1' },
      },
      {
        name: 'an error from the CLI itself',
        args: ['template', 'sync', '-f', 'none.yaml'],
        code: 1,
        refusal: { code: 'FAILED', title: expect.stringContaining('none.yaml') },
      },
      {
        name: 'wrong usage',
        args: ['cluster', 'get'],
        code: 2,
        refusal: { code: 'USAGE', help: 'quorate cluster get --help' },
      },
      {
        name: 'an unreachable server',
        args: ['cluster', 'list', '--endpoint', 'http://127.0.0.1:9'],
        code: 9,
        refusal: { code: 'UNREACHABLE' },
      },
    ])('for $name', async ({ args, code, refusal }) => {
      server.on('POST tenants/acme/templates:validate', {
        status: 422,
        body: problem(422, 'TEMPLATE_INVALID', 'The template is not valid', {
          errors: [{ path: 'size', line: 3, code: 'X', reason: 'is unknown', remedy: '' }],
        }),
      });
      expect(await terminal.run(...args, '-o', format)).toBe(code);
      expect(terminal.stdout).toBe('');
      expect(terminal.stderr.trimEnd()).not.toContain('\n');
      expect(JSON.parse(terminal.stderr)).toMatchObject({ ...refusal, exitCode: code });
    });
  });

  test('prints the first of many errors', async () => {
    const fault = (_: unknown, line: number) => ({
      line,
      path: '',
      code: 'X',
      reason: 'is wrong',
      remedy: '',
    });
    const errors = Array.from({ length: 30 }, fault);
    server.on('POST tenants/acme/templates:validate', {
      status: 422,
      body: problem(422, 'TEMPLATE_INVALID', 'It is not valid', { errors }),
    });
    expect(await terminal.run('template', 'validate', '-f', 'shop.yaml')).toBe(1);
    expect(terminal.stderr.match(/is wrong/g)).toHaveLength(10);
    expect(terminal.stderr).toContain('\n  and 20 more; use -o json to list all\n');
  });

  test('an unreachable server exits with 9, and a foreign response is reported as such', async () => {
    server.on('GET tenants/acme/clusters', { status: 500, body: '<html>error</html>' });
    expect(await terminal.run('cluster', 'list')).toBe(1);
    expect(terminal.stderr).toContain('the response is not from a Quorate server');
    await server.stop();
    expect(await terminal.run('cluster', 'list')).toBe(9);
    expect(terminal.stderr).toContain('cannot be reached\n  connect ECONNREFUSED');
    server = await FakeApiServer.start();
  });

  test.each([
    [['clutser', 'list'], 'Did you mean cluster?'],
    [['cluster', 'get'], 'Next: quorate cluster get --help'],
    [['cluster', 'rollout', 'pause', 'shop'], 'Next: rerun the command with --reason <text>\n'],
    [['get', 'clusters'], 'Next: quorate cluster list\n'],
    [['describe', 'cluster', 'shop'], 'Next: quorate cluster status shop\n'],
    [['backup', 'list', 'shop'], 'Next: quorate backup list --cluster shop\n'],
    [['tenant', 'quota', 'acme'], 'Next: quorate tenant quota --tenant acme\n'],
    [['cluster', 'scale', 'shop', 'l'], 'for a managed control plane, use quorate cluster resize\n'],
    [['get', 'weather'], 'Next: quorate --help'],
    [['cluster', 'kubeconfig', 'shop', '--ttl', '2d'], 'Next: --ttl 24h at most'],
    [['cluster', 'list', '-o', 'xml'], 'use -o table|wide|json|yaml|name'],
    [['template', 'sync', '-f', 'shop.yaml', '--timeout', 'soon'], 'is not a duration'],
    [['operation', 'list', '--limit', '0'], 'is not a whole number of 1 or more'],
  ])('%p is a usage error', async (args, told) => {
    expect(await terminal.run(...args)).toBe(2);
    expect(terminal.stderr).toContain(told);
    expect(terminal.stdout).toBe('');
  });
});
