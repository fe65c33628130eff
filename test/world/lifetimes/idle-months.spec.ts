import { LIMIT_MS, useSimulation } from '../support/simulation-process';
import { IDLE_SCENARIOS } from './idle-scenarios';

jest.setTimeout(LIMIT_MS);

const resultOf = useSimulation('--idle');

test.each(IDLE_SCENARIOS.map(({ name }) => name))('%s', async (name) => {
  expect((await resultOf(name)).failure).toBeUndefined();
});
