import { aMachineRow, aSetRow, clusterRows } from '../../../test/support/cluster-rows';
import { stepTools } from '../../../test/support/step-tools';
import { step as plan, type ClusterStep } from '../../domain/planner/model/cluster-step';
import { DomainError } from '../../domain/shared/errors';
import type { Lease } from '../runtime/lease';
import { executeStep } from './execute-step';
import type { StepTools } from './step-tools';

const EARLIER = new Date('2026-01-01T00:00:00Z');
const NOW = new Date('2026-01-01T00:10:00Z');
const RESTORE = {
  by: 'token:ann',
  at: NOW,
  reason: '',
  backupId: 'b',
  clusterId: 'c',
  takenAt: NOW,
  formerNodes: [],
};

const endRestore = (staleNodes: readonly string[]): ClusterStep =>
  plan('EndRestore', 'demo', '', { viaMachineId: 'm', staleNodes });

test.each([
  ['stays unset on the first attempt', undefined, null],
  ['keeps the time of an earlier attempt', EARLIER, EARLIER],
])('when Bootstrap is not available yet, bootstrapSentAt %s', async (_what, bootstrapSentAt, remains) => {
  const changes: object[] = [];
  const tools = stepTools({
    store: {
      changeCluster: async (_lease, change) => void changes.push(change),
    },
    talos: { bootstrap: async () => 'not-yet' },
    now: () => NOW,
  });
  const rows = clusterRows({ cluster: { bootstrapSentAt }, machines: [aMachineRow('m')] });
  await executeStep(tools, { type: 'Bootstrap', machineId: 'm' } as ClusterStep, rows, {} as Lease);
  expect(changes).toEqual([
    { bootstrapSentAt: NOW, bootstrapBootId: null },
    { bootstrapSentAt: remains, bootstrapRefusedAt: NOW },
  ]);
});

test.each([
  [
    'the factory, with its own schematic by default',
    undefined,
    undefined,
    'factory.test/metal-installer/own:v1.13.9',
  ],
  [
    'the factory, with the schematic that the template requests',
    'asked',
    'mine',
    'factory.test/metal-installer/asked:v1.13.9',
  ],
  ['the registry that a patch names', undefined, 'registry.test/mine', 'registry.test/mine:v1.13.9'],
])('a machine is upgraded with an image from %s', async (_what, schematicId, patched, expected) => {
  const images: string[] = [];
  const tools = stepTools({
    store: { changeMachine: async () => undefined, recordUpgradeStart: async () => undefined },
    talos: {
      readRunningImage: async () => ({ platform: 'metal', secureBoot: false, schematicId: 'own' }),
      upgrade: async (_target, { image }) => void images.push(image),
    },
    settings: { imageFactory: 'factory.test' },
  });
  const content = `machine: {install: {image: ${patched}}}`;
  const rows = clusterRows({
    cluster: { createdWithTalos: '1.12.0' },
    sets: [aSetRow({ name: 'pool', role: 'worker' })],
    machines: [aMachineRow('m', { history: { schematicId: 'own' } })],
    patches: patched === undefined ? [] : [{ name: 'p', weight: 100, origin: 'tenant', content }],
  });
  const step = { type: 'UpgradeTalos', machineId: 'm', from: '1.13.8', to: '1.13.9', schematicId };
  await executeStep(tools, step as ClusterStep, rows, {} as Lease);
  expect(images).toEqual([expected]);
});

test.each([
  ['is retried for an hour', 59, []],
  ['no longer blocks the end of a restore after an hour', 60, ['retry old', '; not removed yet: Node old']],
])('a Node that the Kubernetes API refuses to delete %s', async (_what, minutes, expected) => {
  const told: (string | undefined)[] = [];
  const refused = new DomainError('unavailable', 'KUBERNETES_UNAVAILABLE', 'the Kubernetes API answers 500');
  let event = '';
  const tools: StepTools = stepTools({
    store: {
      askForBackup: async () => undefined,
      recordNodeTask: async (_lease, node) => void told.push(`retry ${node}`),
      withEvent: ({ message }) => {
        event = message;
        return tools.store;
      },
      endRestore: async () => void told.push(/are lost(.*)/.exec(event)?.[1]),
    },
    nodes: { listCordoned: async () => [], listOlder: async () => [], delete: () => Promise.reject(refused) },
    now: () => NOW,
  });
  const begunAt = new Date(NOW.getTime() - minutes * 60_000);
  const rows = clusterRows({
    cluster: { restore: { ...RESTORE, takenAt: begunAt, begunAt } },
    machines: [aMachineRow('m')],
  });
  const step = endRestore(['old']);
  const ended = executeStep(tools, step, rows, {} as Lease);
  await (expected.length === 0 ? expect(ended).rejects.toBe(refused) : ended);
  expect(told).toEqual(expected);
});

test.each([
  ['in place', RESTORE.clusterId, 'Warning', /writes from then until .* are lost$/],
  ['into a new cluster', 'copy', 'Normal', /^the cluster was created from the backup (?!.*lost)/],
])('only a restore in place reports lost writes: one %s', async (_what, id, type, message) => {
  const events: unknown[] = [];
  const tools: StepTools = stepTools({
    store: {
      askForBackup: async () => undefined,
      endRestore: async () => undefined,
      withEvent: (event) => {
        events.push(event);
        return tools.store;
      },
    },
    nodes: { listCordoned: async () => [], listOlder: async () => [] },
    now: () => NOW,
  });
  const rows = clusterRows({ cluster: { id, restore: RESTORE }, machines: [aMachineRow('m')] });
  await executeStep(tools, endRestore([]), rows, {} as Lease);
  expect(events).toEqual([{ type, reason: 'Restored', message: expect.stringMatching(message) }]);
});

test("a restore of a claimed cluster deletes stale Nodes with either of its names, but not a user's own", async () => {
  const stale = ['c-3fa85f6457-cp-0123456789ab', 'shop-workers-0123456789ab'];
  const deleted: string[] = [];
  const tools = stepTools({
    store: { askForBackup: async () => undefined, endRestore: async () => undefined },
    nodes: {
      listCordoned: async () => [],
      listOlder: async () => [...stale, 'edge-0123456789ab'],
      delete: async (_via, node) => void deleted.push(node),
    },
    now: () => NOW,
  });
  const rows = clusterRows({
    cluster: { name: 'shop', talosName: 'c-3fa85f6457', restore: RESTORE },
    machines: [aMachineRow('m')],
  });
  const step = endRestore([]);
  await executeStep(tools, step, rows, {} as Lease);
  expect(deleted).toEqual(stale);
});
