import { diskSpaceOf } from './disk-space';
import type { MachineFacts } from './machine-facts';
import { remember, type MachineHistory } from './machine-history';

test.each([
  [[15], false],
  [[14], true],
  [[14, 17], true],
  [[14, 'unreachable'], true],
  [[14, 18, 16], false],
] as const)('after probes with %j percent free, that the disk is full is %s', (probes, isFull) => {
  let history: MachineHistory = {};
  for (const probe of probes) {
    const facts: MachineFacts =
      probe === 'unreachable' ? { contact: probe } : { contact: 'configured', diskSpace: diskSpaceOf(probe) };
    history = remember({ history }, facts, 'worker', new Date(0));
  }
  expect(history.hasFullDisk === true).toBe(isFull);
});
