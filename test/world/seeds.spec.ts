/** A few random runs. main.cjs runs more seeds. */
import { LIMIT_MS, outputOf, useSimulation } from './support/simulation-process';

jest.setTimeout(LIMIT_MS);

const SEEDS = Array.from({ length: 20 }, (_, index) => index + 1);

describe('a random run', () => {
  const resultOf = useSimulation('--bundles', '--seed', '1', '--histories', `${SEEDS.length}`);

  test.each(SEEDS)('with seed %i keeps every invariant', async (seed) => {
    expect((await resultOf(`seed ${seed}`)).failure).toBeUndefined();
  });

  test.each(SEEDS)("with seed %i plans the same steps from support bundles' snapshots", async (seed) => {
    const { failure, replayedPlans } = await resultOf(`seed ${seed}`);
    expect(failure).toBeUndefined();
    expect(replayedPlans).toBeGreaterThan(5);
  });
});

test('every failure is printed with a command that replays it, and the first is shrunk', () => {
  const output = outputOf('--mutant', 'secondBootstrap', '--seed', '1', '--histories', '2');
  expect(output.match(/^seed \d failed: bootstrapsOnce/gm)).toHaveLength(2);
  expect(output.match(/^Replay: npm run test:world -- --course '\{.*\}'$/gm)).toHaveLength(2);
  expect(
    output.match(/^bootstrapsOnce: \S+ was bootstrapped although its cluster has an etcd$/gm),
  ).toHaveLength(1);
  expect(output).toMatch(/^exemption singleMemberRestart applied \d+ times: /m);
  expect(output).toMatch(/\n0 passed, 2 failed\n$/);
});
