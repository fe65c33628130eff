import { aMachineRow, aSetRow, clusterRows } from '../../../../test/support/cluster-rows';
import { stepTools } from '../../../../test/support/step-tools';
import { step } from '../../../domain/planner/model/cluster-step';
import { DomainError } from '../../../domain/shared/errors';
import type { ClusterNodes } from '../../ports/cluster-nodes';
import type { Lease } from '../../runtime/lease';
import { executeStep } from '../execute-step';
import type { StepTools } from '../step-tools';

const volumes = [
  { name: 'spare', node: 'renamed' },
  { name: 'pv-1', node: 'renamed', claim: 'shop/orders' },
  { name: 'elsewhere', node: 'w', claim: 'shop/other' },
];
const UNKNOWN =
  'LocalVolumesUnknown w: wiping the machine, which may hold local volumes; the Kubernetes API did not list them';
const fail = (): Promise<never> =>
  Promise.reject(new DomainError('unavailable', 'KUBERNETES_UNAVAILABLE', 'down'));

test.each<[string, string | undefined, ClusterNodes['listLocalVolumes'], string[]]>([
  [
    'volumes on its Node',
    'cp',
    async () => volumes,
    ['LocalVolumesWiped w: wiping its local volumes: pv-1 (claim shop/orders), spare (no claim)'],
  ],
  ['no volumes', 'cp', async () => [], []],
  ['an API server that fails', 'cp', fail, [UNKNOWN]],
  ['no API server', undefined, fail, [UNKNOWN]],
])(
  'a machine with %s is released after the matching event',
  async (_, viaMachineId, listLocalVolumes, events) => {
    const done: string[] = [];
    const tools = stepTools({
      nodes: { listLocalVolumes },
      store: {
        recordEvent: async (_lease, { reason, message }) => void done.push(`${reason} ${message}`),
        releaseMachine: async () => void done.push('released'),
      },
    });
    const machines = [aMachineRow('cp'), aMachineRow('w', { history: { nodeName: 'renamed' } })];
    const wipes = { machineId: 'w', ...(viaMachineId !== undefined && { viaMachineId }) };
    const release = step('ReleaseMachine', 'w', '', { machineId: 'w', wipes });
    await executeStep(tools, release, clusterRows({ sets: [aSetRow()], machines }), {} as Lease);
    expect(done).toEqual([...events, 'released']);
  },
);

test.each<[string, ClusterNodes['listLocalVolumes'], unknown[]]>([
  [
    'a claim',
    async () => volumes,
    [expect.stringMatching(/^LocalVolumesKept .*pv-1 \(claim shop\/orders\)/), true],
  ],
  ['only a free volume', async () => volumes.slice(0, 1), [false]],
  ['an API server that fails', fail, [expect.stringMatching(/^LocalVolumesKept .*did not list/), true]],
])(
  'a repaired member with %s is recorded as having left, with the fate of its disks',
  async (_, listLocalVolumes, expected) => {
    const done: unknown[] = [];
    const tools: StepTools = stepTools({
      nodes: { listLocalVolumes },
      store: {
        recordLeft: async (_lease, _id, _at, keepsVolumes) => void done.push(keepsVolumes),
        withEvent: ({ reason, message }) => {
          done.push(`${reason} ${message}`);
          return tools.store;
        },
      },
    });
    const machines = [aMachineRow('cp'), aMachineRow('old', { history: { nodeName: 'renamed' } })];
    const left = step('RecordLeft', 'old', '', { machineId: 'old', listsVolumes: { viaMachineId: 'cp' } });
    await executeStep(tools, left, clusterRows({ sets: [aSetRow()], machines }), {} as Lease);
    expect(done).toEqual(expected);
  },
);
