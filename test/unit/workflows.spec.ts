import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { ROOT } from '../support/ci-tool';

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
