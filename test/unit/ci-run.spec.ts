/** How .ci/run schedules and counts its jobs. A fake runs them. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { tool } from '../support/ci-tool';

const { runPool } = tool('pool');
const { runSuites } = tool('run-suites');

const PASSES = { code: 0, output: '2 passed, 0 failed, 0 skipped\n' };

const suite = (name: string, tier: string, more: object = {}) => ({
  name,
  stage: name,
  tier,
  commands: [name],
  ...more,
});

async function runWith(suites: object[], outcomes: Record<string, object>, options: object = {}) {
  const ran: string[] = [];
  const run = async (job: { command: string }) => {
    ran.push(job.command);
    return { job, seconds: 7, ...PASSES, ...outcomes[job.command] };
  };
  const { ok, report } = await runSuites(suites, { run, ...options });
  return { ok, report, ran, lastLine: report.split('\n').at(-1) };
}

describe('a run', () => {
  const suites = [suite('check', 'gate'), suite('test', 'gate'), suite('e2e', 'default')];

  test('whose jobs pass ends with the time of each stage, what it left out and the total', async () => {
    const { ok, report, lastLine } = await runWith(suites, {}, { leftOut: ['omni'] });
    expect({ ok, lastLine }).toEqual({ ok: true, lastLine: '6 passed, 0 failed' });
    expect(report).toMatch(/7 s {2}e2e +2 passed, 0 failed/);
    expect(report).toContain('=== Left out\nomni');
  });

  test('whose check fails still runs the rest of the gate, reports both failures and stops', async () => {
    const { ok, ran, report, lastLine } = await runWith(suites, {
      check: { code: 1, output: '--- types ---\nerror TS2322\n13 passed, 1 failed\n' },
      test: { code: 1, output: '  ● adds two numbers\n5 passed, 2 failed\n' },
    });
    expect({ ok, ran, lastLine }).toEqual({
      ok: false,
      ran: ['check', 'test'],
      lastLine: '18 passed, 3 failed',
    });
    expect(report).toContain('error TS2322');
    expect(report).toContain('adds two numbers');
    expect(report).toContain('Because the gate failed: e2e.');
  });

  test.each([
    ['crashes after its tests passed', { code: 1 }, '6 passed, 1 failed'],
    ['runs no test', { output: '' }, '4 passed, 1 failed'],
  ])('with a job that %s fails', async (_, e2e, lastLine) => {
    expect(await runWith(suites, { e2e })).toMatchObject({ ok: false, lastLine });
  });

  test.each([
    ['succeeds', 0, false, { ok: true, ran: ['build', 'upgrade'] }],
    ['fails', 1, true, { ok: false, ran: ['build'] }],
    ['lacks its input in the stage itself', 3, false, { ok: false, ran: ['build'] }],
    [
      'lacks its input in the default run',
      3,
      true,
      { ok: true, report: expect.stringContaining('upgrade: why') },
    ],
  ])(
    'with a preparation that %s (exit code %i) has the matching result',
    async (_, code, skipsUnavailable, expected) => {
      const upgrade = suite('upgrade', 'default', { prepare: 'build' });
      const result = await runWith([upgrade], { build: { code, output: 'why\n' } }, { skipsUnavailable });
      expect(result).toMatchObject(expected);
    },
  );
});

describe('the pool on two cores', () => {
  /** Returns the titles of the running jobs at each start. */
  async function starts(...jobs: [title: string, load: string, seconds: number][]): Promise<string[]> {
    const running = new Set<string>();
    const seen: string[] = [];
    const run = async (job: { title: string }) => {
      seen.push([...running.add(job.title)].join(''));
      await nextTurn();
      running.delete(job.title);
      return { job, code: 0 };
    };
    await runPool(
      jobs.map(([title, load, seconds]) => ({ title, load, seconds })),
      2,
      run,
    );
    return seen;
  }

  test('runs three of four jobs at once, longest first', async () => {
    const seen = await starts(['a', 'normal', 1], ['b', 'normal', 4], ['c', 'normal', 3], ['d', 'normal', 2]);
    expect(seen).toEqual(['b', 'bc', 'bcd', 'cda']);
  });

  test('runs two heavy jobs in the given order, beside a normal one', async () => {
    expect(await starts(['a', 'normal', 9], ['H', 'heavy', 1], ['I', 'heavy', 2])).toEqual(['H', 'Ha', 'aI']);
  });

  test.each(['background', 'light'])('runs a %s job beside three others', async (load) => {
    const seen = await starts(['a', 'normal', 4], ['b', 'normal', 3], ['c', 'normal', 2], ['z', load, 1]);
    expect(seen.at(-1)).toBe('abcz');
  });

  test('starts a second light job beside the first only once a place is free', async () => {
    expect(await starts(['y', 'light', 9], ['z', 'light', 1])).toEqual(['y', 'yz']);
    const seen = await starts(['y', 'light', 9], ['a', 'normal', 3], ['b', 'normal', 2], ['z', 'light', 1]);
    expect(seen).toEqual(['y', 'ya', 'yab', 'abz']);
  });

  test('runs nothing beside a job that must be alone', async () => {
    expect(await starts(['A', 'alone', 9], ['B', 'alone', 8], ['c', 'normal', 1])).toEqual(['c', 'A', 'B']);
  });
});
