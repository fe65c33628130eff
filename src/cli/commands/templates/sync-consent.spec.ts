import { fakeOperation, problem, type FakeApiServer } from '../../../../test/fakes/api-server';
import { PREVIEW, useCli } from '../../../../test/fakes/cli';
import type { FakeTerminal } from '../../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

const REVERT = { kind: 'revert', what: 'a label', remedy: 'Copy it.' };
const WIPE = { kind: 'destroy', what: '1 machine of pool db wiped and released' };
const MINOR = { kind: 'minor', what: 'Kubernetes 1.34 to 1.35 is a minor upgrade, which cannot be undone' };
const SYNC = 'tenants/acme/templates:sync';

/** The server refuses a sync that does not accept every effect. */
function answer(...effects: { kind: string; what: string }[]): void {
  const fields = [{ path: 'Cluster.labels.team', change: 'removed', before: 'shop' }];
  const consequences = effects.filter((one) => one === WIPE).map(({ what }) => ({ what, destructive: true }));
  const preview = { ...PREVIEW, fields, consequences, effects };
  server.on('POST tenants/acme/templates:preview', { body: preview });
  server.on(`POST ${SYNC}`, ({ path }) => {
    if (path.includes('noRevert') && effects.includes(REVERT)) {
      return { status: 409, body: problem(409, 'CHANGE_WOULD_REVERT', 'The sync would revert') };
    }
    return effects.every(({ kind }) => path.includes(kind))
      ? { status: 202, body: { ...fakeOperation(), warnings: [] } }
      : { status: 409, body: problem(409, 'CONSENT_REQUIRED', 'The change needs your consent') };
  });
}
const sync = (...flags: string[]): Promise<number> =>
  terminal.run('template', 'sync', '-f', 'shop.yaml', ...flags);
const syncs = (): string[] =>
  server.asked
    .filter(({ path }) => path.startsWith(SYNC))
    .map(({ path }) => decodeURIComponent(path.slice(SYNC.length)));
const useTty = (): void => void Object.assign(terminal, { stdinIsTty: true, stderrIsTty: true });

describe('a sync that wipes a worker, reverts a label and starts a minor upgrade', () => {
  const ALL = '?accept=destroy,revert,minor&previewToken=tok';
  beforeEach(() => answer(WIPE, REVERT, MINOR));

  test.each([
    ['', 5, ['?previewToken=tok']],
    ['--preview-token tok', 5, ['?previewToken=tok']],
    ['--accept minor,open', 5, ['?accept=minor&previewToken=tok']],
    ['--accept destroy,revert --accept minor', 0, [ALL]],
    ['--yes', 0, [ALL]],
    ['--yes --accept minor', 5, ['?accept=minor&previewToken=tok']],
    ['--yes --no-destroy', 1, []],
    ['--yes --no-revert', 5, ['?noRevert=true&dryRun=true']],
    ['--accept all', 2, []],
  ])('in a script with "%s" exits with %i', async (flags, code, sent) => {
    expect(await sync(...flags.split(' ').filter((flag) => flag !== ''))).toBe(code);
    expect(syncs()).toEqual(sent);
  });

  test('in a script without consent leaves it to the refusal to name the effects', async () => {
    expect(await sync('--accept', 'minor')).toBe(5);
    expect(terminal.stderr).not.toContain('Destroys:');
  });

  test('with -o json prints the operation and the effects, but not the changes', async () => {
    expect(await sync('--yes', '-o', 'json')).toBe(0);
    expect(JSON.parse(terminal.stdout)).toEqual(fakeOperation());
    expect(terminal.stderr).toBe(
      `Destroys: ${WIPE.what}\nReverts: a label -> Copy it.\nUpgrades: ${MINOR.what}\nNext: quorate operation watch op-1\n`,
    );
    expect(server.asked.map(({ writer }) => writer)).toEqual(['file', 'file']);
  });

  test.each([
    ['no', 1, []],
    ['yes', 0, [ALL]],
  ])(
    'on a terminal asks if a kind is not accepted; the answer %s exits with %i',
    async (typed, code, sent) => {
      useTty();
      terminal.answers.push(typed);
      expect(await sync('--accept', 'destroy')).toBe(code);
      expect(syncs()).toEqual(sent);
    },
  );

  test('on a terminal does not ask if every kind is accepted', async () => {
    useTty();
    expect(await sync('--accept', 'destroy,revert,minor')).toBe(0);
  });

  test('is listed by template diff with what it needs', async () => {
    expect(await terminal.run('template', 'diff', '-f', 'shop.yaml')).toBe(0);
    expect(terminal.stdout).toContain(`needs consent (destroy,revert,minor):\n  Destroys: ${WIPE.what}\n`);
  });
});

test('a sync without effects does not ask on a terminal, and is limited to its preview', async () => {
  answer();
  useTty();
  expect(await sync()).toBe(0);
  expect(syncs()).toEqual(['?previewToken=tok']);
});

test('--yes accepts nothing that the preview did not show', async () => {
  answer();
  expect(await sync('--yes')).toBe(0);
  expect(syncs()).toEqual(['']);
});

test.each(['render', 'convert', 'delete'])('template %s refuses a second file', async (command) => {
  expect(await terminal.run('template', command, '-f', 'dev.yaml', '-f', 'shop.yaml')).toBe(2);
  expect(terminal.stderr).toContain('It was already given as dev.yaml.');
  expect(server.asked).toEqual([]);
});
