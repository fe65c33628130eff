/** The table of suites in tools/ci, and what is selected from it. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { ROOT, tool } from '../support/ci-tool';

const { SUITES } = tool('suites');
const { jobsOf } = tool('jobs');
const { affectedSuites, specsOf, stagesOf, suiteOfSpec, suitesOfRun } = tool('select');

interface Suite {
  name: string;
  files?: string[];
  covers?: string[];
  heavy?: string[];
  commands?: string[];
}

const suites: Suite[] = SUITES;
const namesOf = (list: Suite[]) => list.map(({ name }) => name);
const affectedBy = (changed: string[], related: string[] = []): { suite: Suite; specs: string[] }[] =>
  affectedSuites(changed, related);
const namesFor = (file: string) => namesOf(affectedBy([file]).map(({ suite }) => suite));

const linesOf = (command: string, ...args: string[]): string[] =>
  execFileSync(command, args, { cwd: ROOT, encoding: 'utf8' }).trim().split('\n');
// Without Git, because a downloaded archive has no repository.
const FOLDERS = [
  '.ci',
  '.github',
  'bench',
  'bin',
  'console/src',
  'deploy',
  'docs',
  'monitoring',
  'prisma',
  'proto',
  'src',
  'templates',
  'test',
  'tools',
];
const files = [
  ...readdirSync(ROOT),
  ...FOLDERS.flatMap((folder) =>
    readdirSync(path.join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map(
      (file) => `${folder}/${file}`,
    ),
  ),
];
const specs = files.filter((file) => /\.(spec|test)\.[cm]?[jt]sx?$/.test(file));

describe('the table of suites', () => {
  test('has every spec file in exactly one suite', () => {
    expect(specs).toContain('test/unit/ci-stages.spec.ts');
    expect(suites.flatMap((suite) => specsOf(suite)).sort()).toEqual(specs.toSorted());
  });

  test('gives Jest every spec file', () => {
    const listed = linesOf(process.execPath, 'node_modules/jest/bin/jest.js', '--listTests');
    const known = new Set(listed.map((file) => path.relative(ROOT, file)));
    expect(specs.filter((spec) => !known.has(spec))).toEqual([]);
  });

  // Hosted CI runs each stage on a fresh machine, where no other stage has installed anything.
  test.each([
    ['test/browser/support/browser.ts', 'chromium-headless-shell'],
    ['test/e2e/support/prometheus.ts', 'promtool'],
    ['test/compose/support/checkout.ts', 'git'],
  ])('gives each suite that imports %s the program %s', (file, program) => {
    const jest = ['node_modules/jest/bin/jest.js', '--listTests', '--findRelatedTests', file];
    const importers = linesOf(process.execPath, ...jest).map((spec) => path.relative(ROOT, spec));
    expect(specs).toEqual(expect.arrayContaining(importers));
    expect(importers.filter((spec) => !suiteOfSpec(spec).needs?.includes(program))).toEqual([]);
  });

  test('has no path that matches nothing', () => {
    const prefixes = suites.flatMap((suite) =>
      [suite.files, suite.covers, suite.heavy].flatMap((list) => list ?? []),
    );
    expect(prefixes.filter((prefix) => !files.some((file) => file.startsWith(prefix)))).toEqual([]);
  });

  test.each(suites.filter(({ commands }) => commands === undefined).map((suite) => [suite.name, suite]))(
    'gives each spec file of %s to exactly one job',
    (_, suite) => {
      const words = jobsOf(suite).flatMap(({ command }: { command: string }) => command.split(' '));
      expect(words.filter((word: string) => word.endsWith('.spec.ts')).sort()).toEqual(specsOf(suite));
    },
  );

  test('lists each page of the manual that a test reads for the suite of that test', () => {
    const reads = specs.flatMap((spec) =>
      [...readFileSync(path.join(ROOT, spec), 'utf8').matchAll(/'(?:\.\.\/)*(docs\/[\w/.-]+)'/g)].map(
        ([, page = '']) => ({ spec, page }),
      ),
    );
    expect(reads).toContainEqual({
      spec: 'test/install/install.spec.ts',
      page: 'docs/tutorial-kubernetes.md',
    });
    const covers = (spec: string): string[] => suiteOfSpec(spec).covers;
    expect(reads.filter(({ spec, page }) => !covers(spec).some((start) => page.startsWith(start)))).toEqual(
      [],
    );
  });
});

describe('the runs', () => {
  test('the full run has every released stage, and the benchmarks', () => {
    expect(stagesOf(suitesOfRun('full')).join(' ')).toBe(
      'check test scenarios world e2e kills upgrade long services network omni install compose terraform cases bench',
    );
  });

  test('the default run has one kill test, and the stage of kills has all of them once', () => {
    expect(namesOf(suitesOfRun('default')).filter((name) => name.includes('kill'))).toEqual(['one-kill']);
    expect(namesOf(suitesOfRun('kills'))).toEqual(['kills']);
  });

  test('the default run has samples of the browser and Terraform suites, and a move, a lost site and a pool change', () => {
    const inDefault = suitesOfRun('default').flatMap((suite: Suite) => specsOf(suite));
    const short = ['moves', 'lost-site', 'pool-changes'].map((name) => `test/e2e/${name}-basics.spec.ts`);
    expect(inDefault).toEqual(expect.arrayContaining(short));
    expect(namesOf(suitesOfRun('default'))).toEqual(
      expect.arrayContaining(['browser-basics', 'terraform-basics']),
    );
  });

  test('a suite can be named by itself, and an unknown word selects nothing', () => {
    expect(namesOf(suitesOfRun('browser'))).toEqual(['browser']);
    expect(suitesOfRun('browsers')).toEqual([]);
  });
});

describe('a change', () => {
  test.each([
    ['src/domain/planner/plan-cluster.ts', 'e2e'],
    ['console/src/pages/exports/export-policy.tsx', 'browser'],
    ['src/agent/providers/omni/omni-bridge.ts', 'omni'],
    ['src/infrastructure/prisma/provision/abandon-machines.ts', 'long'],
    ['src/infrastructure/prisma/provision/advance-move.ts', 'world'],
    ['src/modules/sites/lost-site.command.ts', 'long'],
    ['src/platform/plumbing/grpc-unary.ts', 'long'],
    ['src/platform/plumbing/sockets.ts', 'network'],
    ['src/domain/fleet-upgrades/rollout-rules.ts', 'long'],
    ['src/domain/clusters/turnover.ts', 'long'],
    ['package-lock.json', 'long'],
    ['docs/tutorial-kubernetes.md', 'install'],
    ['tools/template-schema.mjs', 'unit'],
    ['prisma/schema.prisma', 'integration'],
  ])('to %s needs the suite %s', (file, suite) => {
    expect(files).toContain(file);
    expect(namesFor(file)).toContain(suite);
  });

  test('to one spec file needs only that file', () => {
    const spec = 'src/platform/batching.spec.ts';
    expect(affectedBy([spec], [spec])).toEqual([{ suite: suiteOfSpec(spec), specs: [spec] }]);
  });

  test('to the license needs no suite', () => {
    expect(namesFor('LICENSE')).toEqual([]);
  });
});
