import type { FakeApiServer } from '../../../../test/fakes/api-server';
import { useCli } from '../../../../test/fakes/cli';
import type { FakeTerminal } from '../../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

const RUN = {
  id: 'u-1',
  state: 'Running',
  talosVersion: null,
  kubernetesVersion: null,
  message: 'stage 1 of 3',
  startedAt: '2026-06-01T11:55:00.000Z',
};
const DRAIN = { from: 'old', to: 'new' };

test.each<[string, object, string]>([
  ['versions', { talosVersion: '1.13.9' }, 'stage 1 of 3'],
  ['patch', { talosVersion: '1.13.9', automatic: true, platformConfig: false, drain: null }, 'stage 1 of 3'],
  ['config', { automatic: true, platformConfig: true }, 'platform config: stage 1 of 3'],
  ['drain', { drain: DRAIN }, 'drain of old to new: stage 1 of 3'],
  ['lost-site', { drain: { ...DRAIN, isLost: true } }, 'loss of old, restoring at new: stage 1 of 3'],
])('a %s rollout has its own message', async (kind, fields, text) => {
  const items = [{ ...RUN, ...fields, kind }];
  server.on('GET fleet/upgrades', { body: { items, nextPageToken: '' } });
  expect(await terminal.run('fleet', 'upgrade', 'list')).toBe(0);
  const [, ...rows] = terminal.stdout.trimEnd().split('\n');
  expect(rows.map((row) => row.split(/ {2,}/).at(-1))).toEqual([text]);
});

describe('starting a fleet upgrade', () => {
  const START = ['fleet', 'upgrade', 'start', '--talos', 'v1.13.9', '--reason', 'a fix'];

  test.each<[string[], boolean]>([
    [[], true],
    [['--yes'], true],
    [['--patch-only'], true],
    [['--include-minor', '--yes'], false],
  ])('the flags %j send patchOnly %s, and a terminal is asked nothing', async (flags, patchOnly) => {
    server.on('POST fleet/upgrades', { body: RUN });
    terminal.stdinIsTty = true;
    terminal.stderrIsTty = true;
    expect(await terminal.run(...START, ...flags)).toBe(0);
    expect(server.asked.map(({ body }) => body)).toMatchObject([{ patchOnly }]);
  });

  test.each([
    { isTerminal: true, stage: 1, answers: ['no'], code: 1, starts: 0 },
    { isTerminal: true, stage: 1, answers: ['yes'], code: 0, starts: 1 },
    { isTerminal: true, stage: null, answers: [], code: 0, starts: 1 },
    { isTerminal: false, stage: 1, answers: [], code: 0, starts: 1 },
  ])('--include-minor asks only on a terminal, before a minor upgrade: %j', async (row) => {
    const clusters = [{ name: 'acme/shop', stage: row.stage, minor: true }];
    server.on('POST fleet/upgrades', ({ path }) => ({
      body: path.includes('dryRun') ? { consequences: [], clusters } : RUN,
    }));
    terminal.stdinIsTty = row.isTerminal;
    terminal.stderrIsTty = row.isTerminal;
    terminal.answers = [...row.answers];
    expect(await terminal.run(...START, '--include-minor')).toBe(row.code);
    expect(terminal.answers).toEqual([]);
    expect(server.asked.filter(({ path }) => !path.includes('dryRun'))).toHaveLength(row.starts);
  });

  test('--patch-only with --include-minor is a usage error', async () => {
    expect(await terminal.run(...START, '--patch-only', '--include-minor')).toBe(2);
    expect(server.asked).toEqual([]);
  });

  test('a dry run with -o wide says why a cluster is skipped', async () => {
    const skip = { cause: 'NoBackup', message: 'it has no backup' };
    const versions = { talosVersion: '1.13.4', kubernetesVersion: '1.34.3' };
    const clusters = [{ name: 'acme/shop', ...versions, stage: null, minor: false, skip }];
    server.on('POST fleet/upgrades', { body: { consequences: [], clusters } });
    expect(await terminal.run(...START, '--dry-run', '-o', 'wide')).toBe(0);
    expect(terminal.stdout).toMatch(/acme\/shop +1\.13\.4 +1\.34\.3 +patch +skipped +it has no backup/);
  });
});
