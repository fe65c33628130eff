import type { FakeApiServer } from '../../../../test/fakes/api-server';
import { useCli } from '../../../../test/fakes/cli';
import type { FakeTerminal } from '../../../../test/fakes/terminal';
import { EXIT } from '../../exit-codes';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

function moveAndWait(read: () => object): Promise<number> {
  server
    .on('POST tenants/acme/clusters/shop:move', { body: { consequences: [] } })
    .on('GET tenants/acme/clusters/shop/control-plane', () => ({ body: { move: { to: 'b', ...read() } } }));
  const flags = ['--to', 'b', '--reason', 'the site closes', '--yes', '--wait', '--timeout', '3s'];
  return terminal.run('fleet', 'move', 'shop', ...flags);
}

test.each([
  [{ state: 'done' }, 0, 'Moved shop to b'],
  [{ state: 'halted', message: 'b has no room' }, EXIT.operationFailed, 'b has no room'],
  [{ state: 'done', to: 'c', by: 'ann' }, 1, 'ann replaced the move with one to c'],
  [{ state: 'moving' }, EXIT.timedOut, 'the move did not end within 3s'],
])('fleet move --wait with the move %j exits with %i', async (move, code, told) => {
  expect(await moveAndWait(() => move)).toBe(code);
  expect(terminal.stderr).toContain(told);
});

test('Ctrl-C says that the move continues, and how to see it', async () => {
  const code = await moveAndWait(() => {
    terminal.pressCtrlC();
    return { state: 'moving' };
  });
  expect(code).toBe(EXIT.interrupted);
  expect(terminal.stderr).toMatch(/continues[^]*quorate fleet control-plane shop --tenant acme/);
});
