import { REGRESSION_SCENARIOS } from './regression-scenarios';
import { LIMIT_MS, useSimulation } from './support/simulation-process';

jest.setTimeout(LIMIT_MS);

const NAMES = REGRESSION_SCENARIOS.map(({ name }) => name);
const resultOf = useSimulation('--histories', '0');

test.each(NAMES)('a regression scenario keeps every invariant: %s', async (name) => {
  expect((await resultOf(name)).failure).toBeUndefined();
});

test('a restart of the only etcd member is counted as an exemption', async () => {
  const applied: string[] = [];
  for (const name of NAMES) {
    applied.push(...((await resultOf(name)).exemptions ?? []));
  }
  expect(applied).toContain('singleMemberRestart');
});
