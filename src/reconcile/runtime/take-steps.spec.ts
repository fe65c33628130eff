import type { Step } from '../../domain/planner/model/plan';
import { batches } from './take-steps';

const free = (type: string): Step => ({ type, target: '', because: '', disruptive: false, deadlineMs: 1 });
const together = (type: string): Step => ({ ...free(type), parallel: true });
const disruptive = (type: string): Step => ({ ...free(type), disruptive: true });

test.each([
  { name: 'nothing for an empty plan', given: [], expect: [] },
  { name: 'non-disruptive steps one at a time', given: [free('a'), free('b')], expect: ['a', 'b'] },
  {
    name: 'adjacent parallel steps together',
    given: [together('a'), together('b'), free('c'), together('d')],
    expect: ['ab', 'c', 'd'],
  },
  {
    name: 'at most the limit of parallel steps',
    given: ['a', 'b', 'c', 'd', 'e'].map(together),
    expect: ['abc', 'de'],
  },
  {
    name: 'nothing after a disruptive step',
    given: [free('a'), disruptive('b'), free('c'), disruptive('d')],
    expect: ['a', 'b'],
  },
  {
    name: 'a disruptive step alone, even if it is marked parallel',
    given: [together('a'), { ...disruptive('b'), parallel: true }],
    expect: ['a', 'b'],
  },
])('batches $name', ({ given, expect: expected }) => {
  expect(batches(given, 3).map((batch) => batch.map((step) => step.type).join(''))).toEqual(expected);
});
