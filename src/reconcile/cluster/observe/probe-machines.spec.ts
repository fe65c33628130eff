import type { ClusterRows } from '../cluster-rows';
import { probeMachines } from './probe-machines';

const NOW = new Date('2026-01-01T00:00:00Z');

test.each([
  ['a minute ago', -60_000, 1],
  ['just now', -100, 0],
  ['in an hour, as a clock says that was set back since', 3_600_000, 1],
])('a machine that was seen %s is asked so often: %i ms, %i', async (_, ms, times) => {
  const probe = jest.fn().mockResolvedValue({ contact: 'unreachable' });
  const machine = { id: 'a', setId: 's', history: {}, factsAt: new Date(NOW.getTime() + ms) };
  const rows = {
    cluster: { spec: { features: {} }, state: 'Ready', generation: 1, observedGeneration: 1 },
    sets: [{ id: 's', role: 'control-plane' }],
    machines: [machine],
    operations: [],
  } as unknown as ClusterRows;
  const tools = { talos: { probe }, nodes: {} } as unknown as Parameters<typeof probeMachines>[0];
  await probeMachines(tools, rows, { now: () => NOW, secrets: undefined });
  expect(probe).toHaveBeenCalledTimes(times);
});

test('members that were asked at different moments of a change are asked once more', async () => {
  const members = ['a', 'b'].map((id) => ({ id, hostname: id, isLearner: false }));
  const joined = { id: 'c', hostname: 'c', isLearner: true };
  const facts = (memberId: string, list: object[]): object => ({
    contact: 'configured',
    etcd: { memberId, leaderId: 'a', isLearner: false, alarms: [], members: list },
  });
  const probe = jest.fn().mockResolvedValue(facts('b', [...members, joined]));
  const rows = {
    cluster: { spec: { features: {} }, state: 'Ready', generation: 1, observedGeneration: 1 },
    sets: [{ id: 's', role: 'control-plane' }],
    machines: [
      { id: 'a', setId: 's', history: {}, factsAt: NOW, facts: facts('a', members) },
      { id: 'b', setId: 's', history: {} },
    ],
    operations: [],
  } as unknown as ClusterRows;
  const tools = { talos: { probe }, nodes: {} } as unknown as Parameters<typeof probeMachines>[0];
  const seen = await probeMachines(tools, rows, { now: () => NOW, secrets: undefined });
  expect(seen.map(({ machineId, facts: { etcd } }) => [machineId, etcd?.members.length])).toEqual([
    ['a', 3],
    ['b', 3],
  ]);
});
