/** Shows that the provider check finds every flaw. The unit test of the same name has a sample. */
import { BREAKS, failuresOf, useSimulator } from '../support/flawed-agents';

useSimulator();

// Jest runs five of these at a time.
it.concurrent.each(BREAKS)('an agent that %s fails only the check: %s', async (flaw, promise) => {
  expect(await failuresOf(flaw)).toEqual({ [promise]: expect.any(String) });
});
