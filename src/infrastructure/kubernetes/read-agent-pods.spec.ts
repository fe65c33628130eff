import { judgeAgentPods } from './read-agent-pods';

const NOW = new Date('2026-01-01T12:00:00Z');

const pod = (status: string, secondsAgo: number) => ({
  status: {
    conditions: [
      { type: 'PodScheduled', status: 'True', lastTransitionTime: NOW.toISOString() },
      { type: 'Ready', status, lastTransitionTime: new Date(+NOW - secondsAgo * 1000).toISOString() },
    ],
  },
});

const judge = (items: object[]) => judgeAgentPods(async () => JSON.stringify({ items }), NOW);

test.each([
  ['no agents', [], true],
  ['agents that have been ready for a minute', [pod('True', 60), pod('True', 60)], true],
  ['an agent that became ready 10 seconds ago', [pod('True', 600), pod('True', 10)], false],
  ['an agent that lost its connection 10 seconds ago', [pod('False', 10)], false],
  ['the agent of a worker that has been off for an hour', [pod('False', 3600)], true],
  ['a worker whose clock is an hour ahead', [pod('True', -3600)], true],
  ['a pod that no kubelet has reported', [{}, { status: {} }], true],
])('with %s, whether the agents have settled', async (_, items, expected) => {
  expect(await judge(items)).toEqual(expected ? { agentsSettled: true } : {});
});

test.each([
  ['initContainerStatuses', 'ImagePullBackOff', true],
  ['containerStatuses', 'ErrImagePull', true],
  ['containerStatuses', 'CrashLoopBackOff', undefined],
])('a pod whose %s wait with %s lacks its image: %s', async (field, reason, expected) => {
  const waiting = { status: { [field]: [{ state: { running: {} } }, { state: { waiting: { reason } } }] } };
  expect((await judge([waiting, pod('True', 60)])).agentLacksImage).toBe(expected);
});
