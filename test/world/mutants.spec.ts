import { CAUGHT_BY, GUARDED_MUTANT } from './catch-mutant';
import { MUTANT_NAMES } from './mutants';
import { LIMIT_MS, useSimulation } from './support/simulation-process';

jest.setTimeout(LIMIT_MS);

const resultOf = useSimulation('--seed', '1', '--histories', '0', '--mutants');

test.each(MUTANT_NAMES.map((mutant) => [mutant, CAUGHT_BY[mutant] ?? 'any invariant'] as const))(
  'the mutant %s is caught by %s',
  async (mutant) => {
    const { failure, caught } = await resultOf(`mutant ${mutant}`);
    expect(failure).toBeUndefined();
    expect(caught).toContain(`: ${CAUGHT_BY[mutant] ?? ''}`);
  },
);

test('a planner that removes the old machine beside a failing successor breaks no invariant while the guard is on', async () => {
  expect((await resultOf(GUARDED_MUTANT)).failure).toBeUndefined();
});
