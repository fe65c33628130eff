import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { parse } from 'yaml';
import { ROOT } from '../support/ci-tool';
import { DEFAULT_STAGES, selectStages, STAGE_NAMES } from '../talos/agent-mode/stage-names';

const WORKFLOWS = path.join(ROOT, '.github/workflows');
/** A tag can be moved to other code. Dependabot updates the commit and the comment together. */
const PINNED = /^[\w.-]+\/[\w./-]+@[\da-f]{40} # v\d+\.\d+\.\d+$/;

test.each(readdirSync(WORKFLOWS))(
  '%s names each action by its commit, with its version in a comment',
  (file) => {
    const text = readFileSync(path.join(WORKFLOWS, file), 'utf8');
    const actions = [...text.matchAll(/\buses: *(.*)/g)]
      .map(([, action = '']) => action)
      .filter((action) => !action.startsWith('./'));
    expect(actions).not.toEqual([]);
    expect(actions.filter((action) => !PINNED.test(action))).toEqual([]);
  },
);

test('Real Talos checks the images first, and then runs every stage that needs no service addresses', () => {
  const { jobs } = parse(readFileSync(path.join(WORKFLOWS, 'talos.yml'), 'utf8'));
  const { needs, strategy } = jobs['life-cycle'];
  expect(JSON.stringify(jobs[needs].steps)).toContain('tools/check-images.sh');
  const run = strategy.matrix.include.flatMap(({ stages }: { stages: string }) =>
    stages.includes('inputs.stages') ? DEFAULT_STAGES : selectStages(stages),
  );
  expect(STAGE_NAMES.filter((name) => !run.includes(name))).toEqual(['application']);
});
