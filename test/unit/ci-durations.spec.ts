/** How .ci/run records durations, and forms its jobs from them. */
import { tool } from '../support/ci-tool';

const { updateDurations } = tool('durations');
const { jobsOf, runJob } = tool('jobs');
const { specsOf, suitesOfRun } = tool('select');

const suiteNamed = (name: string) => suitesOfRun(name).find((suite: { name: string }) => suite.name === name);

describe('a recorded run', () => {
  const SPEC = 'test/e2e/survives-kills.spec.ts';
  const resultOf = (suite: string, more: object = {}) => ({
    job: jobsOf(suiteNamed(suite))[0],
    code: 0,
    seconds: 70,
    specs: { [SPEC]: 61.27 },
    ...more,
  });

  test('updates the spec files that ran, keeps the others, and drops what no longer exists', () => {
    const recorded = { [SPEC]: 5, 'test/e2e/start.spec.ts': 7, 'test/e2e/gone.spec.ts': 8, 'old command': 9 };
    expect(updateDurations(recorded, [resultOf('kills')])).toEqual({
      [SPEC]: 61.3,
      'test/e2e/start.spec.ts': 7,
    });
  });

  test('of a job that failed changes nothing', () => {
    expect(updateDurations({ [SPEC]: 5 }, [resultOf('kills', { code: 1 })])).toEqual({ [SPEC]: 5 });
  });

  test.each(['one-kill', 'redis'])("of %s records its command, and not another suite's spec file", (name) => {
    const result = resultOf(name);
    expect(updateDurations({ [SPEC]: 5 }, [result])).toEqual({ [SPEC]: 5, [result.job.command]: 70 });
  });

  test("has the duration that Jest's reporter gives for each spec file", async () => {
    const script = `new (require('./test/support/plain-reporter.cjs'))().onTestResult(
      { path: '/project/a.spec.ts', context: { config: { rootDir: '/project' } } }, { perfStats: { runtime: 1500 } })`;
    const log = jest.spyOn(console, 'log').mockReturnValue();
    const job = { title: 'a job', suite: { env: { SCRIPT: script } }, command: 'node -e "$SCRIPT"' };
    expect(await runJob(job).finally(() => log.mockRestore())).toMatchObject({
      code: 0,
      specs: { 'a.spec.ts': 1.5 },
    });
  });
});

describe('the jobs of a suite that shares them', () => {
  const contract = suiteNamed('contract');
  const specs: string[] = specsOf(contract);
  const sizesOf = (durations: object): string[] =>
    jobsOf(contract, durations).map(
      ({ command, load }: { command: string; load: string }) =>
        `${command.match(/\.spec\.ts/g)?.length} ${load}`,
    );

  test('are, if its files are quick, one for the heavy file, and one for all others', () => {
    const quick = Object.fromEntries(specs.map((spec) => [spec, 1]));
    expect(sizesOf(quick).sort()).toEqual(['1 heavy', `${specs.length - 1} normal`].sort());
  });

  test('are, without recorded durations, one for each file', () => {
    expect(sizesOf({})).toHaveLength(specs.length);
  });
});
