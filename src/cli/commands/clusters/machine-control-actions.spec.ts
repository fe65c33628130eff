import { fakeOperation, type FakeApiServer } from '../../../../test/fakes/api-server';
import { MACHINE, useCli } from '../../../../test/fakes/cli';
import type { FakeTerminal } from '../../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

test('a machine is locked and replaced by its name', async () => {
  const mark = { kind: 'lock', by: 'token:ann', at: '2026-06-01T11:55:00.000Z', reason: 'job' };
  server
    .on('POST tenants/acme/clusters/shop/machines/w-1:lock', ({ body }) => ({
      body: { ...MACHINE, name: 'w-1', marks: [{ ...mark, ...(body as object) }] },
    }))
    .on('POST tenants/acme/clusters/shop/machines/w-1:unlock', { body: { ...MACHINE, name: 'w-1' } })
    .on('POST tenants/acme/clusters/shop/machines/w-1:remediate', {
      status: 202,
      body: fakeOperation({ kind: 'remediate' }),
    });
  expect(
    await terminal.run('cluster', 'machine', 'lock', 'shop', 'w-1', '--reason', 'job', '-o', 'json'),
  ).toBe(0);
  expect(JSON.parse(terminal.stdout)).toMatchObject({ name: 'w-1', marks: [mark] });
  expect(await terminal.run('cluster', 'machine', 'unlock', 'shop', 'w-1')).toBe(0);
  expect(await terminal.run('cluster', 'machine', 'replace', 'shop', 'w-1', '--reason', 'bad disk')).toBe(0);
  expect(terminal.stdout).toBe('remediate shop: Running (operation op-1)\n');
});

describe('machine force-delete --destroy', () => {
  const run = (...flags: string[]) =>
    terminal.run(
      'cluster',
      'machine',
      'force-delete',
      'shop',
      'w-1',
      '--reason',
      'seen',
      '--destroy',
      ...flags,
    );
  const changes = () =>
    server.asked.filter(({ path: asked }) => !asked.includes('dryRun')).map(({ body }) => body);
  beforeEach(() => {
    const consequences = [{ what: 'this destroys an unrelated VM', destructive: true }];
    server.on('POST tenants/acme/clusters/shop/machines/w-1:force-end', ({ path: asked }) => ({
      body: asked.includes('dryRun') ? { consequences } : MACHINE,
    }));
  });

  test('without a confirmation shows the risk, and changes nothing', async () => {
    expect(await run()).not.toBe(0);
    expect(terminal.stderr).toMatch(/destroys an unrelated VM.*--confirm w-1/s);
    expect(changes()).toEqual([]);
  });

  test("with the machine's name approves the deletion", async () => {
    expect(await run('--confirm', 'w-1')).toBe(0);
    expect(changes()).toEqual([{ reason: 'seen', destroy: true }]);
  });
});
