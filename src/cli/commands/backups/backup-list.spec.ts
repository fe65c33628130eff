import type { FakeApiServer } from '../../../../test/fakes/api-server';
import { useCli } from '../../../../test/fakes/cli';
import type { FakeTerminal } from '../../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

function serve(count: number): void {
  const all = Array.from({ length: count }, (_, n) => ({
    id: `backup-${n}`,
    cluster: 'shop',
    takenAt: '2026-06-01T11:00:00.000Z',
    reason: 'schedule',
    snapshotBytes: 1,
    storedBytes: 1,
    verifiedAt: null,
    drilledAt: null,
    expiresAt: null,
    broken: null,
  }));
  server.on('GET tenants/acme/backups', ({ path }) => {
    const query = new URLSearchParams(path.split('?')[1]);
    const start = Number(query.get('pageToken'));
    const end = start + Number(query.get('pageSize'));
    return { body: { items: all.slice(start, end), nextPageToken: end < count ? String(end) : '' } };
  });
}

test.each([
  { stored: 50, flags: [], shown: 50, isCut: false },
  { stored: 51, flags: [], shown: 50, isCut: true },
  { stored: 600, flags: ['-o', 'json'], shown: 600, isCut: false },
  { stored: 600, flags: ['-o', 'name'], shown: 600, isCut: false },
  { stored: 600, flags: ['-o', 'json', '--limit', '3'], shown: 3, isCut: true },
  { stored: 600, flags: ['--limit', '599'], shown: 599, isCut: true },
  { stored: 600, flags: ['--limit', '600'], shown: 600, isCut: false },
])(
  'of $stored backups, $flags lists $shown, and says whether that is all',
  async ({ stored, flags, shown, isCut }) => {
    serve(stored);
    expect(await terminal.run('backup', 'list', ...flags)).toBe(0);
    expect(terminal.stdout.match(/backup-\d+/g)).toHaveLength(shown);
    expect(terminal.stderr).toBe(
      isCut ? `The list is cut after row ${shown}. Raise --limit to see more.\n` : '',
    );
  },
);
