import { MemoryBudget } from './memory-budget';

test('control planes that are still starting count against the available memory', () => {
  const budget = new MemoryBudget(undefined, () => 1_300e6);
  budget.reserve('a', 0);
  budget.reserve('b', 0);
  expect(() => budget.reserve('c', 0)).toThrow('not enough memory on this host');
  expect(() => budget.reserve('c', 120_000)).not.toThrow();
});

test('the memory limit counts each machine once, until it is released', () => {
  const budget = new MemoryBudget(500e6, () => Infinity);
  budget.reserve('a', 0);
  budget.reserve('a', 0);
  expect(() => budget.reserve('b', 120_000)).toThrow('SIMULATOR_MEMORY_MB');
  budget.release('a');
  expect(() => budget.reserve('b')).not.toThrow();
});
