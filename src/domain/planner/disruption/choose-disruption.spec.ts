import { aCluster } from '../../../../test/support/a-cluster';
import { chooseDisruption, type DisruptionRow } from './choose-disruption';
import type { Decision } from '../model/cluster-plan';
import { step, type ClusterStep } from '../model/cluster-step';

const snapshot = aCluster(3).build();
const free = (target: string): ClusterStep => step('ResetMachine', target, '', { machineId: target });
const disrupt = (target: string): ClusterStep => ({ ...free(target), disruptive: true });

const row = (name: string, decision: Partial<Decision> = {}): DisruptionRow => ({
  name,
  decide: () => ({ steps: [], waiting: [], ...decision }),
});

interface Case {
  name: string;
  rows: DisruptionRow[];
  steps: string[];
  held?: string[];
}

test.each<Case>([
  { name: 'idle planners produce no steps', rows: [row('A'), row('B')], steps: [] },
  {
    name: 'the higher priority goes first',
    rows: [row('A', { steps: [disrupt('a')] }), row('B', { steps: [disrupt('b')] })],
    steps: ['a'],
    held: ['b by A'],
  },
  {
    name: 'an idle planner blocks no other',
    rows: [row('A'), row('B', { steps: [disrupt('b')] })],
    steps: ['b'],
  },
  {
    name: 'a waiting planner blocks those of lower priority',
    rows: [row('A', { holds: 'it waits for a peer' }), row('B', { steps: [disrupt('b')] })],
    steps: [],
    held: ['b by A'],
  },
  {
    name: 'a disruption in progress finishes before one of higher priority starts',
    rows: [
      row('A', { steps: [disrupt('a')] }),
      row('B', { inFlight: 'b is down', steps: [] }),
      row('C', { steps: [free('c')] }),
    ],
    steps: [],
    held: ['a by B', 'c by B'],
  },
  {
    name: 'follow-up steps run whichever planner is chosen',
    rows: [row('A', { steps: [disrupt('a')] }), row('B', { followUps: [free('b')], steps: [disrupt('c')] })],
    steps: ['b', 'a'],
    held: ['c by A'],
  },
  {
    name: 'only one disruptive step runs, and it is last',
    rows: [row('A', { steps: [disrupt('a'), disrupt('b'), free('c')] })],
    steps: ['c', 'a'],
  },
])('$name', ({ rows, steps, held = [] }) => {
  const chosen = chooseDisruption(snapshot, rows);
  expect(chosen.steps.map((s) => s.target)).toEqual(steps);
  expect(chosen.refused?.map((r) => `${r.target} by ${String(r.arithmetic?.['by'])}`)).toEqual(held);
  expect(chosen.steps.filter((s) => s.disruptive).length).toBeLessThanOrEqual(1);
});

test('a blocked planner reports its blocker and the reason', () => {
  const rows = [row('A', { holds: 'a is leaving' }), row('B', { steps: [disrupt('b')] })];
  expect(chooseDisruption(snapshot, rows).refused).toEqual([
    { action: 'ResetMachine', target: 'b', reason: 'HeldBack', arithmetic: { by: 'A', why: 'a is leaving' } },
  ]);
});
