import { FakeApiServer } from '../../../../test/fakes/api-server';
import { FakeTerminal } from '../../../../test/fakes/terminal';

test("--csv prints the server's export for the period", async () => {
  const server = (await FakeApiServer.start()).on('GET fleet/usage:export', {
    body: 'tenant,hours\nacme,2\n',
  });
  const terminal = new FakeTerminal();
  terminal.env = { ...terminal.env, QUORATE_ENDPOINT: server.url, QUORATE_TOKEN: 't' };
  try {
    expect(await terminal.run('fleet', 'usage', '--from', '2026-03-01', '--csv')).toBe(0);
    expect(terminal.stdout).toBe('tenant,hours\nacme,2\n');
    expect(server.asked).toMatchObject([{ path: 'fleet/usage:export?from=2026-03-01' }]);
    expect(await terminal.run('fleet', 'usage', '--csv', '--labels', 'customer,plan')).toBe(0);
    expect(server.asked.at(-1)?.path).toBe('fleet/usage:export?labels=customer%2Cplan');
    expect(await terminal.run('fleet', 'usage', '--labels', 'customer')).toBe(2);
  } finally {
    terminal.remove();
    await server.stop();
  }
});
