/** What `npm test`, `test:rest`, `test:all` and `test:changed` select. */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { ROOT, tool } from '../support/ci-tool';

const { chooseSpecs } = tool('choose-specs');
const { planTest } = tool('plan-test');
const { specsOf, suitesOfRun } = tool('select');

async function listed(part: string, ...args: string[]): Promise<string[]> {
  const words = ['tools/ci/test.cjs', part, '--listTests', ...args];
  const { stdout } = await promisify(execFile)(process.execPath, words, { cwd: ROOT });
  const files = stdout.split('\n').filter((line) => line.endsWith('.spec.ts'));
  return files.map((file) => path.relative(ROOT, file)).sort();
}

describe('npm test', () => {
  test('and test:rest together have each spec file of the stage once, and test:all has them all', async () => {
    const [daily, rest, all] = await Promise.all([listed('daily'), listed('rest'), listed('all')]);
    expect(daily).toEqual(
      expect.arrayContaining([
        'src/domain/planner/plan-cluster.spec.ts',
        'test/integration/main-job.spec.ts',
        'test/isolation/database.spec.ts',
        'test/isolation/rest.spec.ts',
      ]),
    );
    expect(rest).toContain('test/integration/doctor.spec.ts');
    expect([...daily, ...rest].sort()).toEqual(all);
    expect(all).toEqual(suitesOfRun('test').flatMap(specsOf).sort());
  });

  test('with a pattern and a spec file of other suites lists exactly their files', async () => {
    expect(await listed('daily', 'doctor-queue', 'src/platform/batching.spec.ts')).toEqual([
      'src/platform/batching.spec.ts',
      'test/integration/doctor-queue.spec.ts',
    ]);
  });

  const SETUP = 'node tools/setup.mjs';
  const jestWith = (projects: string) =>
    expect.stringMatching(new RegExp(`"\\$@" --selectProjects ${projects}$`));

  test.each([
    [['backups'], [jestWith('unit integration')]],
    [['test/scenarios/backups.spec.ts'], [SETUP, jestWith('unit integration scenarios')]],
    [['./test/e2e/start.spec.ts'], [SETUP, jestWith('unit integration e2e')]],
    [[path.join(ROOT, 'test/e2e/tour.spec.ts')], [SETUP, jestWith('unit integration e2e')]],
    [['kube-prism.spec.ts'], [SETUP, jestWith('unit integration scenarios')]],
    [['test/network/network.spec.ts'], ['npm run test:network -- "$@"']],
    [
      ['test/network/network.spec.ts', 'doctor'],
      [jestWith('unit integration'), 'npm run test:network -- "$@"'],
    ],
  ])(
    'with the arguments of case %# runs the projects and scripts that have those files',
    (patterns, commands) => {
      expect(planTest('daily', patterns).commands).toEqual(commands);
    },
  );
});

describe('test:changed', () => {
  const NEAR = 'test/integration/usage-periods.spec.ts';
  const DAILY = 'test/isolation/rest.spec.ts';
  const FAR = 'test/integration/doctor.spec.ts';
  const SOURCE = 'src/modules/usage/usage.repository.ts';

  test.each([
    ['all, if they fit', [60, 50, 40], [DAILY, NEAR, FAR]],
    ['those of its feature and of npm test before a quicker other one', [90, 80, 40], [DAILY, NEAR]],
    ['a quick other one if a nearer one does not fit', [190, 80, 40], [DAILY, FAR]],
  ])('after a change to a repository chooses %s', (_, [near, daily, far], chosen) => {
    expect(chooseSpecs([FAR, NEAR, DAILY], [SOURCE], { [NEAR]: near, [DAILY]: daily, [FAR]: far })).toEqual(
      chosen,
    );
  });

  test('chooses a changed spec file however long it takes', () => {
    expect(chooseSpecs([NEAR, FAR], [SOURCE, FAR], { [NEAR]: 1, [FAR]: 900 })).toEqual([FAR]);
  });
});
