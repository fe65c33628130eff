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
    [['test/scenarios'], [SETUP, jestWith('unit integration scenarios')]],
    [['test/'], [jestWith('unit integration')]],
    [['kube-prism.spec.ts'], [SETUP, jestWith('unit integration scenarios')]],
    [['test/network/network.spec.ts'], ['npm run test:network -- "$@"']],
    [
      ['test/network/network.spec.ts', 'doctor'],
      [jestWith('unit integration'), 'npm run test:network -- "$@"'],
    ],
  ])(
    'with the arguments of case %# runs the projects and scripts that have those files',
    (patterns, commands) => {
      expect(planTest('daily', { patterns }).commands).toEqual(commands);
    },
  );

  test.each([
    ['the name of a test searches the whole stage', { testNamePattern: 'a' }, jestWith('unit integration')],
    ['projects runs only those', { selectProjects: ['scenarios'] }, expect.stringMatching(/"\$@"$/)],
  ])('with %s', (_, selection, command) => {
    expect(planTest('daily', { patterns: [], ...selection }).commands).toEqual([command]);
  });
});

describe('test:changed', () => {
  const NEAR = 'test/integration/usage-periods.spec.ts';
  const DAILY = 'test/isolation/rest.spec.ts';
  const FAR = 'test/integration/doctor.spec.ts';
  const SOURCE = 'src/modules/usage/usage.repository.ts';

  test.each([
    ['all, if they fit', [40, 30, 20], [DAILY, NEAR, FAR]],
    ['those of its feature and of npm test before a quicker other one', [60, 50, 20], [DAILY, NEAR]],
    ['a quick other one if a nearer one does not fit', [110, 50, 20], [DAILY, FAR]],
  ])('after a change to a repository chooses %s', (_, [near, daily, far], chosen) => {
    expect(chooseSpecs([FAR, NEAR, DAILY], [SOURCE], { [NEAR]: near, [DAILY]: daily, [FAR]: far })).toEqual(
      chosen,
    );
  });

  test.each([
    ['docs/how-to/proxmox.md', 'console/src/manual/manual.spec.ts'],
    ['tools/ci/suites.cjs', 'test/unit/ci-stages.spec.ts'],
    ['src/domain/planner/remediation/plan-remediation.ts', 'src/domain/planner/plan-cluster.spec.ts'],
  ])('after a change to %s chooses %s before quicker ones', (changed, spec) => {
    expect(chooseSpecs([FAR, NEAR, spec], [changed], { [FAR]: 70, [NEAR]: 70, [spec]: 100 })).toEqual([spec]);
  });

  test('chooses a changed spec file however long it takes', () => {
    expect(chooseSpecs([NEAR, FAR], [SOURCE, FAR], { [NEAR]: 1, [FAR]: 900 })).toEqual([FAR]);
  });
});
