import type { FakeApiServer } from '../../../../test/fakes/api-server';
import { useCli } from '../../../../test/fakes/cli';
import type { FakeTerminal } from '../../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

const CREATE = ['invitation', 'create', 'eve', '--role', 'guest'];

test('--ttl creates no invitation, and names the two flags that it could mean', async () => {
  expect(await terminal.run(...CREATE, '--ttl', '1d')).toBe(2);
  expect(terminal.stderr).toMatch(/--access-ttl.*--link-ttl/);
  expect(server.asked).toEqual([]);
});

test.each([
  [['--link-ttl', '1d'], { ttlSeconds: 86_400 }, 'The role guest has no end.'],
  [['--access-ttl', '1d'], { accessTtlSeconds: 86_400 }, 'The role guest ends 1d after the acceptance.'],
])('%j sends %j, and prints the end of the role', async (flags, sent, end) => {
  server.on('POST tenants/acme/invitations', { body: { name: 'eve', url: 'link' } });
  expect(await terminal.run(...CREATE, ...flags)).toBe(0);
  expect(server.asked).toMatchObject([{ body: sent }]);
  expect(terminal.stderr).toContain(end);
});
