import { A_SPEC } from '../../../test/support/a-cluster';
import { PLACEHOLDER_SECRETS } from '../../domain/machine-config/render/placeholder-secrets';
import type { ClusterStep } from '../../domain/planner/model/cluster-step';
import { DomainError } from '../../domain/shared/errors';
import type { Lease } from '../runtime/lease';
import type { ClusterRows } from './cluster-rows';
import { executeStep } from './execute-step';
import type { StepTools } from './step-tools';

const EARLIER = new Date('2026-01-01T00:00:00Z');
const NOW = new Date('2026-01-01T00:10:00Z');

test.each([
  ['stays unset on the first attempt', undefined, null],
  ['keeps the time of an earlier attempt', EARLIER, EARLIER],
])('when Bootstrap is not available yet, bootstrapSentAt %s', async (_what, bootstrapSentAt, remains) => {
  const sent: (Date | null)[] = [];
  const tools = {
    store: { recordBootstrapSent: (_lease: Lease, _id: string, at: Date | null) => void sent.push(at) },
    secrets: { load: () => Promise.resolve({}) },
    talos: { bootstrap: () => Promise.resolve('not-yet') },
    now: () => NOW,
  } as unknown as StepTools;
  const rows = {
    cluster: { id: 'c', spec: {}, bootstrapSentAt },
    sets: [{ id: 's', role: 'control-plane' }],
    machines: [{ id: 'm', setId: 's' }],
  } as unknown as ClusterRows;
  await executeStep(tools, { type: 'Bootstrap', machineId: 'm' } as ClusterStep, rows, {} as Lease);
  expect(sent).toEqual([NOW, remains]);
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
  const store = { withEvent: () => store, recordUpgradeSent: () => undefined };
  const tools = {
    store,
    secrets: { load: () => Promise.resolve(PLACEHOLDER_SECRETS) },
    talos: {
      readRunningImage: async () => ({ platform: 'metal', secureBoot: false, schematicId: 'own' }),
      upgrade: async (_target: unknown, { image }: { image: string }) => void images.push(image),
    },
    settings: {
      publicUrl: 'https://quorate.test',
      gatewayAddress: 'gateway.test:1',
      gatewayPort: 1,
      clusterPorts: { first: 20_000, last: 20_099 },
      discoveryUrl: 'https://discovery',
      imageFactory: 'factory.test',
    },
    now: () => NOW,
  } as unknown as StepTools;
  const content = `machine: {install: {image: ${patched}}}`;
  const rows = {
    cluster: {
      id: 'c',
      name: 'demo',
      spec: A_SPEC,
      createdWithTalos: '1.12.0',
      schematics: {},
      endpointHost: 'e',
    },
    sets: [{ id: 's', name: 'pool', role: 'worker' }],
    machines: [{ id: 'm', setId: 's', hostname: 'm', history: { schematicId: 'own' } }],
    patches: patched === undefined ? [] : [{ name: 'p', weight: 100, origin: 'tenant', content }],
  } as unknown as ClusterRows;
  const step = { type: 'UpgradeTalos', machineId: 'm', from: '1.13.8', to: '1.13.9', schematicId };
  await executeStep(tools, step as ClusterStep, rows, {} as Lease);
  expect(images).toEqual([expected]);
});

test.each([
  ['is retried for an hour', 59, []],
  ['no longer blocks the end of a restore after an hour', 60, ['retry old', '; not removed yet: Node old']],
])('a Node that the Kubernetes API refuses to delete %s', async (_what, minutes, expected) => {
  const told: (string | undefined)[] = [];
  const store = {
    askForBackup: async () => undefined,
    recordNodeTask: async (_lease: Lease, node: string) => void told.push(`retry ${node}`),
    withEvent: ({ message }: { message: string }) => ({
      endRestore: async () => void told.push(/are lost(.*)/.exec(message)?.[1]),
    }),
  };
  const refused = new DomainError('unavailable', 'KUBERNETES_UNAVAILABLE', 'the Kubernetes API answers 500');
  const tools = {
    store,
    secrets: { load: () => Promise.resolve({}) },
    nodes: { listOlder: () => Promise.resolve([]), delete: () => Promise.reject(refused) },
    now: () => NOW,
  } as unknown as StepTools;
  const begunAt = new Date(NOW.getTime() - minutes * 60_000);
  const rows = {
    cluster: { id: 'c', name: 'demo', restore: { clusterId: 'c', takenAt: begunAt, begunAt } },
    sets: [{ id: 's', role: 'control-plane' }],
    machines: [{ id: 'm', setId: 's', hostname: 'm', history: {} }],
  } as unknown as ClusterRows;
  const step = { type: 'EndRestore', viaMachineId: 'm', staleNodes: ['old'] } as unknown as ClusterStep;
  const ended = executeStep(tools, step, rows, {} as Lease);
  await (expected.length === 0 ? expect(ended).rejects.toBe(refused) : ended);
  expect(told).toEqual(expected);
});

test("a restore of a claimed cluster deletes stale Nodes with either of its names, but not a user's own", async () => {
  const stale = ['c-3fa85f6457-cp-0123456789ab', 'shop-workers-0123456789ab'];
  const deleted: string[] = [];
  const tools = {
    store: { askForBackup: async () => undefined, withEvent: () => ({ endRestore: async () => undefined }) },
    secrets: { load: () => Promise.resolve({}) },
    nodes: {
      listOlder: () => Promise.resolve([...stale, 'edge-0123456789ab']),
      delete: async (_via: unknown, node: string) => void deleted.push(node),
    },
    now: () => NOW,
  } as unknown as StepTools;
  const rows = {
    cluster: { id: 'c', name: 'shop', talosName: 'c-3fa85f6457', restore: { clusterId: 'c', takenAt: NOW } },
    sets: [{ id: 's', role: 'control-plane' }],
    machines: [{ id: 'm', setId: 's', hostname: 'm', history: {} }],
  } as unknown as ClusterRows;
  const step = { type: 'EndRestore', viaMachineId: 'm', staleNodes: [] } as unknown as ClusterStep;
  await executeStep(tools, step, rows, {} as Lease);
  expect(deleted).toEqual(stale);
});
