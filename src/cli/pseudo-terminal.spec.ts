/** Runs the built CLI on a real pseudo-terminal, which the `script` program provides. */
import { spawn } from 'node:child_process';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { FakeApiServer, fakeOperation } from '../../test/fakes/api-server';
import { describeOnLinux } from '../../test/support/on-linux';

const QUORATE = path.resolve(__dirname, '../../bin/quorate.mjs');
const COLUMNS = 60;

let server: FakeApiServer;

beforeEach(async () => {
  const step = {
    name: 'Machines destroyed',
    label: 'Destroying machines',
    count: null,
    state: 'running',
    startedAt: null,
    finishedAt: null,
  };
  const running = fakeOperation({
    kind: 'delete',
    steps: [{ ...step, message: 'two of them are left, and the provider that has them is slow today' }],
  });
  server = await FakeApiServer.start();
  server
    .on('GET tenants/acme/clusters/shop', { body: {} })
    .on('GET tenants/acme/clusters', { body: { items: [], nextPageToken: '' } })
    .on('GET tenants/acme/watch', { body: '' })
    .on('DELETE tenants/acme/clusters/shop', { body: running })
    .on('GET tenants/acme/operations/op-1', { body: running });
});
afterEach(() => server.stop());

interface Seen {
  readonly text: string;
  readonly exitCode: number | null;
}

const CTRL_C = '\u0003';
const interrupt = (args: string, until: RegExp, env?: NodeJS.ProcessEnv): Promise<Seen> =>
  press(CTRL_C, args, until, env);

/** Types the keys once the output matches `until`. */
async function press(keys: string, args: string, until: RegExp, env: NodeJS.ProcessEnv = {}): Promise<Seen> {
  const command = `stty cols ${COLUMNS} rows 24; exec '${process.execPath}' '${QUORATE}' ${args}`;
  const own = { QUORATE_ENDPOINT: server.url, QUORATE_TOKEN: 't', QUORATE_TENANT: 'acme' };
  const { PATH } = process.env;
  const child = spawn('script', ['--quiet', '--return', '--command', command, '/dev/null'], {
    env: { PATH, TERM: 'xterm', SHELL: '/bin/sh', XDG_CONFIG_HOME: tmpdir(), ...own, ...env },
  });
  let text = '';
  let pressed = false;
  child.stdout.on('data', (piece: Buffer) => {
    text += piece.toString();
    if (!pressed && until.test(text)) {
      pressed = true;
      child.stdin.write(keys);
    }
  });
  const exitCode = await new Promise<number | null>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', resolve);
  });
  return { text: text.replaceAll('\r\n', '\n'), exitCode };
}

const ESCAPES = /\u001b\[[\d;?]*[A-Za-z]/g;
const widest = (text: string): number =>
  Math.max(
    ...text
      .replace(ESCAPES, '')
      .split('\n')
      .map((line) => line.length),
  );

const NEEDS = { programs: ['script'], because: "it uses util-linux's options of script" };

describeOnLinux('on a terminal', NEEDS, () => {
  test('Ctrl-C leaves the operation running, prints how to resume, and preserves the terminal state', async () => {
    const { text, exitCode } = await interrupt('cluster delete shop --yes --wait', /\u001b\[2A/);
    expect(exitCode).toBe(130);
    expect(text).toMatch(
      /\^C\nStopped watching; the operation continues\nNext: quorate operation watch op-1\n$/,
    );
    expect(text).toContain('\u001b[36m●'); // progress, in color
    expect(text).not.toContain('\u001b[?'); // no cursor is hidden, no other screen entered
    expect(widest(text)).toBe(COLUMNS);
    expect(server.asked.filter(({ method }) => method !== 'GET')).toHaveLength(1);
  });

  test('with NO_COLOR progress has no colors', async () => {
    const { text } = await interrupt('operation watch op-1', /\u001b\[2A/, { NO_COLOR: '1' });
    expect(text).toContain('● Destroying machines');
    expect(text).not.toMatch(/\u001b\[\d*m/);
  });

  test('TERM=dumb gets no escape sequences', async () => {
    const { text } = await interrupt('operation watch op-1', /Destroying machines: running/, {
      TERM: 'dumb',
    });
    expect(text).not.toContain('\u001b');
  });

  test.each([
    { answer: 'the name', typed: 'shop\r', deletions: 1, said: /: shop\s+delete shop: Running/ },
    { answer: 'another name', typed: 'shot\r', deletions: 0, said: /: shot\s+Error: nothing was changed/ },
    { answer: 'Ctrl-D', typed: '\u0004', deletions: 0, said: /: \s+Error: nothing was changed/ },
  ])(
    'the delete prompt deletes only on the cluster name (input: $answer)',
    async ({ typed, deletions, said }) => {
      const { text } = await press(typed, 'cluster delete shop', /to continue: $/);
      expect(text).toMatch(said);
      expect(server.asked.filter(({ method }) => method === 'DELETE')).toHaveLength(deletions);
    },
  );

  test('Ctrl-C ends list --watch with 130 and no error', async () => {
    const { text, exitCode } = await interrupt('cluster list --watch', /No clusters/);
    expect(exitCode).toBe(130);
    expect(text).not.toContain('Error');
  });

  test('control characters in an error reach the real terminal escaped', async () => {
    const { text } = await press('', `'a\u001b[2J\u202eb'`, /Error/);
    expect(text).toContain('a\\u001b[2J\\u202eb');
  });
});
