import type { FakeApiServer } from '../../../test/fakes/api-server';
import { useCli } from '../../../test/fakes/cli';
import type { FakeTerminal } from '../../../test/fakes/terminal';
import { writeConfigFile } from './config-file';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

const REFUSED = {
  status: 401,
  body: { code: 'TOKEN_INVALID', title: 'The token is not valid', help: 'general' },
};

describe.each([
  ['GET tenants/acme/clusters', ['cluster', 'list']],
  ['POST tenants/acme/clusters/shop/kubeconfig', ['credential', 'kubernetes', '--cluster', 'shop']],
])('when %s refuses', (route, command) => {
  beforeEach(() => server.on(route, REFUSED));

  async function errorIn(context: { readonly renewable?: true }): Promise<string> {
    const endpoint = terminal.env['QUORATE_ENDPOINT'] ?? '';
    await writeConfigFile(terminal, {
      currentContext: 'work',
      contexts: [{ name: 'work', endpoint, tenant: 'acme', token: 'old', ...context }],
    });
    expect(await terminal.run(...command, '--context', 'work')).toBe(3);
    return terminal.stderr.replaceAll(endpoint, 'URL');
  }

  test("a person's login, the error has the command to log in again", async () => {
    const error = await errorIn({ renewable: true });
    expect(error).toMatch(/login has ended.*quorate login URL --browser --tenant acme --context work/);
    expect(error).not.toContain('admin');
  });

  test('a saved API token, the error sends its user to an admin', async () => {
    expect(await errorIn({})).toMatch(/Ask an admin.*quorate login URL --token-stdin/);
  });

  test('the token of the environment, the error names the variable', async () => {
    await terminal.run(...command);
    expect(terminal.stderr).toContain('The token in QUORATE_TOKEN');
  });
});
