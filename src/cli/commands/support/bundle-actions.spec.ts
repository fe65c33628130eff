import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { problem, type FakeApiServer } from '../../../../test/fakes/api-server';
import { useCli } from '../../../../test/fakes/cli';
import type { FakeTerminal } from '../../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

const BUNDLE = { createdAt: '2026-06-01T12:00:00.000Z', sections: {}, failed: [] };
const read = (name: string): string => readFileSync(path.join(terminal.cwd, name), 'utf8');

test("a cluster's bundle goes to a file without the cluster's name, with a warning that attachments are public", async () => {
  server.on('GET tenants/acme/clusters/shop/support-bundle', { body: BUNDLE });
  expect(await terminal.run('support', 'bundle', '--cluster', 'shop')).toBe(0);
  expect(JSON.parse(read('quorate-bundle-20260601120000.json'))).toEqual(BUNDLE);
  expect(terminal.stderr).toContain('attachments on GitHub are public');
});

test("without a cluster, --file - prints the installation's bundle, and names the sections that failed", async () => {
  server.on('GET installation/support-bundle', { body: { ...BUNDLE, failed: ['jobs'] } });
  expect(await terminal.run('support', 'bundle', '--file', '-')).toBe(0);
  expect(JSON.parse(terminal.stdout)).toMatchObject({ failed: ['jobs'] });
  expect(terminal.stderr).toContain('could not read these sections: jobs');
});

test('an existing file is kept, and the command fails', async () => {
  server.on('GET installation/support-bundle', { body: BUNDLE });
  writeFileSync(path.join(terminal.cwd, 'mine.json'), 'mine');
  expect(await terminal.run('support', 'bundle', '--file', 'mine.json')).toBe(5);
  expect(read('mine.json')).toBe('mine');
});

test("a tenant who is refused the installation's bundle is told to name a cluster", async () => {
  const body = problem(403, 'FORBIDDEN', 'Forbidden', { help: 'Use a platform token.' });
  server.on('GET installation/support-bundle', { status: 403, body });
  expect(await terminal.run('support', 'bundle')).toBe(3);
  expect(terminal.stderr).toContain('quorate support bundle --cluster NAME');
});
