import { fakeOperation, problem, type FakeApiServer } from '../../../../test/fakes/api-server';
import { PREVIEW, useCli } from '../../../../test/fakes/cli';
import type { FakeTerminal } from '../../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

const REVERT = { path: '', code: 'REVERTS_CHANGE', reason: 'This sync reverts a label.', remedy: 'Copy it.' };
const WARNING = 'Warning: This sync reverts a label. -> Copy it.\n';
const SYNC = 'tenants/acme/templates:sync';

function answer(warnings: readonly object[]): void {
  const fields = [{ path: 'Cluster.labels.team', change: 'removed', before: 'shop' }];
  server.on('POST tenants/acme/templates:preview', { body: { ...PREVIEW, fields, warnings } });
  server.on(`POST ${SYNC}`, { status: 202, body: { ...fakeOperation(), warnings } });
}
const sync = (...flags: string[]): Promise<number> =>
  terminal.run('template', 'sync', '-f', 'shop.yaml', ...flags);
const syncs = (): string[] => server.asked.map(({ path }) => path).filter((path) => path.startsWith(SYNC));
const useTty = (): void => void Object.assign(terminal, { stdinIsTty: true, stderrIsTty: true });

describe('a sync that reverts another writer', () => {
  beforeEach(() => answer([REVERT]));

  test('in a script prints its changes and one warning, and succeeds', async () => {
    expect(await sync()).toBe(0);
    expect(terminal.stdout).toBe('create shop: Running (operation op-1)\n');
    expect(terminal.stderr).toBe(
      `changes to shop:\n  - Cluster.labels.team: shop\n${WARNING}Next: quorate operation watch op-1\n`,
    );
    expect(server.asked.map(({ writer }) => writer)).toEqual(['file', 'file']);
  });

  test('with -o json prints the operation and the warning, but not its changes', async () => {
    expect(await sync('-o', 'json')).toBe(0);
    expect(JSON.parse(terminal.stdout)).toEqual(fakeOperation());
    expect(terminal.stderr).toBe(`${WARNING}Next: quorate operation watch op-1\n`);
  });

  test.each([
    ['no', 1, []],
    ['yes', 0, [`${SYNC}?previewToken=tok`]],
  ])('on a terminal asks; the answer %s exits with %i', async (typed, code, sent) => {
    useTty();
    terminal.answers.push(typed);
    expect(await sync()).toBe(code);
    expect(syncs()).toEqual(sent);
  });

  test('with --no-revert exits with 5 if the server refuses it after a clean preview', async () => {
    server.on(`POST ${SYNC}`, ({ path }) =>
      path.includes('dryRun')
        ? { body: PREVIEW }
        : { status: 409, body: problem(409, 'CHANGE_WOULD_REVERT', 'The sync would revert') },
    );
    expect(await sync('--no-revert')).toBe(5);
    expect(syncs().at(-1)).toBe(`${SYNC}?noRevert=true`);
  });
});

test('a sync that reverts nothing does not ask on a terminal, and is limited to its preview', async () => {
  answer([]);
  useTty();
  expect(await sync()).toBe(0);
  expect(syncs()).toEqual([`${SYNC}?previewToken=tok`]);
});

describe('a sync with a minor upgrade', () => {
  const what = 'Kubernetes 1.34 to 1.35 is a minor upgrade, which cannot be undone';
  beforeEach(() => {
    answer([]);
    const fields = [{ path: 'Cluster.kubernetes.version', change: 'changed', before: 'a', after: 'b' }];
    const consequences = [{ what, destructive: false, irreversible: true }];
    server.on('POST tenants/acme/templates:preview', { body: { ...PREVIEW, fields, consequences } });
  });

  test('in a script says so, and passes --no-destroy', async () => {
    expect(await sync('--no-destroy')).toBe(0);
    expect(terminal.stderr).toContain(what);
  });

  test('on a terminal says so, and changes nothing without a yes', async () => {
    useTty();
    expect(await sync()).toBe(1);
    expect(terminal.stderr).toContain(what);
    expect(syncs()).toEqual([]);
  });
});
