import { resourceOf } from '../../../../test/fakes/talos-server';
import {
  cluster,
  configured,
  talos,
  target,
  useTalosMachines,
} from '../../../../test/support/talos-machines';
import { UNSTORABLE } from '../../../domain/shared/unstorable';
import { ServiceInfo } from '../../../generated/proto/talos/machine/machine';
import { waitingServices } from './read-waits';

useTalosMachines();

const service = (id: string, state: string, ...messages: string[]): ServiceInfo =>
  ServiceInfo.fromPartial({ id, state, events: { events: messages.map((msg) => ({ msg })) } });

test('a service that waits or has failed is reported with its last event, without its log', () => {
  expect(
    waitingServices([
      service('apid', 'Running', 'Health check successful'),
      service('ext-a', 'Waiting', 'Starting service', 'Waiting for extension service config'),
      service('ext-b', 'Waiting', 'Error running b: exit code 1 (last log "key=hunter2")'),
      service('kubelet', 'Failed', 'dial tcp 10.1.2.3:443'),
    ]).waitingServices,
  ).toEqual([
    { id: 'kubelet', message: 'dial tcp (address)' },
    { id: 'ext-a', message: 'Waiting for extension service config' },
    { id: 'ext-b', message: 'Error running b: exit code 1' },
  ]);
});

test("hundreds of long reports become a few short lines that can be stored, and do not hide Talos's own", () => {
  const text = `a\0\n\u001b[2J${'😀'.repeat(5_000)}`;
  const many = Array.from({ length: 300 }, () => service(`ext-${text}`, 'Waiting', text));
  const found = waitingServices([...many, service('cri', 'Waiting')]).waitingServices ?? [];
  const all = found.flatMap(({ id, message }) => [id, message]).join(' ');
  expect(found[0]?.id).toBe('cri');
  expect(all.length).toBeLessThan(4_000);
  expect(all).not.toMatch(UNSTORABLE);
  expect(all).not.toMatch(/\p{Cc}/u);
});

test.each([
  [
    'u-data',
    'phase: failed\nerrorMessage: no disks',
    { failedVolumes: [{ id: 'u-data', message: 'no disks' }] },
  ],
  ['e-old', 'phase: missing', { failedVolumes: [{ id: 'e-old', message: 'missing' }] }],
  ['IMAGECACHE-DISK', 'phase: missing', {}],
  ['u-data', 'phase: ready\npreFailPhase: failed', {}],
  ['u-data', 'phase: failed\nerrorMessage: [', { volumesUnknown: true }],
])('the volume %s with the status %j gives the facts %j', async (id, status, expected) => {
  const { endpoint } = await cluster({
    ...configured,
    'VolumeStatuses.block.talos.dev': resourceOf(status, id),
  });
  const { failedVolumes, volumesUnknown } = await talos.probe(target(endpoint, 'worker'));
  expect({ failedVolumes, volumesUnknown }).toEqual(expected);
});

test.each([
  ['Waiting', true, [{ id: 'EPHEMERAL', message: 'no space' }]],
  ['Running', true, undefined],
  ['Running', false, [{ id: 'EPHEMERAL', message: 'no space' }]],
])(
  'with the kubelet %s and hasOnlySystemVolumes %s, a probe lists the failed volumes %j',
  async (state, hasOnlySystemVolumes, expected) => {
    const { endpoint } = await cluster({
      ...configured,
      serviceList: { messages: [{ services: [service('etcd', 'Running'), service('kubelet', state)] }] },
      'VolumeStatuses.block.talos.dev': resourceOf('phase: failed\nerrorMessage: no space', 'EPHEMERAL'),
    });
    const facts = await talos.probe({ ...target(endpoint, 'control-plane'), hasOnlySystemVolumes });
    expect(facts.failedVolumes).toEqual(expected);
  },
);
