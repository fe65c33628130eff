import type { FakeApiServer } from '../../../../test/fakes/api-server';
import { useCli } from '../../../../test/fakes/cli';
import type { FakeTerminal } from '../../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

test.each([
  [null, 'the backup is still queued'],
  [
    { message: 'backing up etcd: 120 MiB so far' },
    'the backup is still running (backing up etcd: 120 MiB so far)',
  ],
])('a wait that times out during the transfer %j says "%s"', async (transfer, why) => {
  server
    .on('POST tenants/acme/clusters/shop:back-up', { body: { askedAt: '2026-06-01T11:00:00.000Z' } })
    .on('GET tenants/acme/backups', { body: { items: [], nextPageToken: '' } })
    .on('GET tenants/acme/clusters/shop', { body: { backup: { lastFailure: null, transfer } } });
  await terminal.run('backup', 'create', 'shop', '--wait', '--timeout', '3s');
  expect(terminal.stderr).toContain(why);
});
