import { BREAKS, check, failuresOf, useSimulator } from '../../../test/support/flawed-agents';
import { PROMISE_NAMES } from './promises';

/** The sweep of the same name has all flaws. */
const SAMPLE = BREAKS.filter((_, index) => index % 10 === 0);

const cloud = useSimulator();

it.concurrent('a conforming agent passes every check and leaves no machine', async () => {
  const verdicts = await check('sound');
  expect(verdicts.filter(({ is }) => is !== 'kept')).toEqual([]);
  expect(verdicts.map(({ promise }) => promise)).toEqual(PROMISE_NAMES);
  expect(cloud().list('sound')).toEqual([]);
});

describe('an agent that', () => {
  it.concurrent('has no power operations, capacity, service addresses or data disks skips their checks', async () => {
    expect((await check('plain', 'lists once')).filter(({ is }) => is === 'skipped')).toHaveLength(9);
  });

  it.concurrent.each(SAMPLE)('has the flaw %s fails only the check: %s', async (flaw, promise) => {
    expect(await failuresOf(flaw)).toEqual({ [promise]: expect.any(String) });
  });
});

it('the list of flaws has one for each check, so every check can fail', () => {
  expect(new Set(BREAKS.map(([, promise]) => promise))).toEqual(new Set(PROMISE_NAMES));
});
