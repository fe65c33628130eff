import { parseAllDocuments } from 'yaml';
import { FakeTerminal } from '../../../../test/fakes/terminal';

const terminal = new FakeTerminal();
afterAll(() => terminal.remove());

async function init(...args: string[]): Promise<object[]> {
  expect(await terminal.run('template', 'init', ...args)).toBe(0);
  return parseAllDocuments(terminal.stdout).map((document) => document.toJS());
}

test('prints the smallest managed cluster without a server', async () => {
  expect(await init()).toMatchObject([{ name: 'demo-xs' }, { managed: { size: 'xs' } }]);
});

test.each(['shop', '123', 'true'])(
  '--name %s changes only the cluster name of each starter',
  async (name) => {
    await terminal.run('template', 'init', '--list');
    const starters = terminal.stdout.trim().split('\n');
    expect(starters).toContain('managed-workers');
    for (const starter of starters) {
      const [cluster, ...others] = await init(starter);
      expect(await init(starter, '--name', name)).toEqual([{ ...cluster, kind: 'Cluster', name }, ...others]);
    }
  },
);

test.each([
  ['../docker-compose', 'managed-ha'],
  ['--name=my shop', 'letters, digits'],
])('rejects %s and names the fix', async (argument, fix) => {
  expect([await terminal.run('template', 'init', argument), terminal.stdout]).toEqual([2, '']);
  expect(terminal.stderr).toContain(fix);
});
