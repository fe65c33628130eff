import { aCluster, later, T0 } from '../../../../test/support/a-cluster';
import type { MachineFacts } from '../../machines/machine-facts';
import type { MachineView } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';
import { FAILED_IMAGE_RETRY_MS, IMAGE_LIMIT_MS } from './plan-image-replacement';

const CLONE = { isInstalled: true, schematicId: 'plain', talosVersion: '1.13.9' };
const HELD = { by: 'tenant', at: T0, reason: 'test' };

const withClone = (facts: Partial<MachineFacts> = {}, values: Partial<MachineView> = {}) =>
  aCluster(1)
    .with({ wasReady: true, bootstrappedAt: T0 })
    .machine('a', 'ready')
    .set({ id: 'pool', name: 'pool', role: 'worker', sourceKind: 'class', replicas: 1 })
    .machine('w', 'maintenance', { setId: 'pool', linked: true, wantedSchematic: 'wanted', ...values })
    .seen('w', { ...CLONE, ...facts });

const stepsOf = (given: ReturnType<typeof withClone>, name = 'w') =>
  planCluster(given.build()).steps.filter(({ target }) => target === name);
const typesOf = (given: ReturnType<typeof withClone>) => stepsOf(given).map(({ type }) => type);

test.each([
  ['the same version', '1.13.9', '1.13.9'],
  ['the previous minor version', '1.12.6', '1.13.9'],
  ['a version two minors back', '1.11.5', '1.11.5'],
  ['a newer patch release', '1.13.10', '1.13.10'],
])('a disk image of %s (%s) is replaced with Talos %s before any config', (_, from, to) => {
  expect(stepsOf(withClone({ talosVersion: from }))).toMatchObject([
    { type: 'ReplaceImage', schematicId: 'wanted', from, to },
  ]);
});

test.each([
  ['has the wanted image', withClone({ schematicId: 'wanted' })],
  ['booted an ISO', withClone({ isInstalled: false })],
  ['has no boot loader', withClone({ lacksBootLoader: true })],
  ['is not linked', withClone({}, { linked: undefined })],
  ['needs no particular image', withClone({}, { wantedSchematic: undefined })],
])('a machine that %s gets its config at once', (_, given) => {
  expect(typesOf(given)).toEqual(['ApplyConfig']);
});

test.each(['isInstalled', 'schematicId', 'talosVersion'])(
  'a machine whose %s is unknown gets nothing',
  (fact) => {
    expect(typesOf(withClone({ [fact]: undefined }))).toEqual([]);
  },
);

test.each([
  [undefined, IMAGE_LIMIT_MS, 'replacing the disk image'],
  ['no such image', FAILED_IMAGE_RETRY_MS, 'could not be replaced: no such image'],
])('an attempt with the failure %s is repeated after %i ms, and the config waits', (failure, ms, message) => {
  const given = withClone(
    {},
    { imageReplacement: { schematicId: 'wanted', at: T0, ...(failure && { failure }) } },
  );
  expect(typesOf(given.at(later(ms - 1)))).toEqual([]);
  expect(JSON.stringify(planCluster(given.build()).explain)).toContain(message);
  expect(typesOf(given.at(later(ms)))).toEqual(['ReplaceImage']);
});

test('a control-plane machine from a disk image does not join a running etcd with that image', () => {
  const given = aCluster(3)
    .with({ wasReady: true, bootstrappedAt: T0 })
    .machine('a', 'ready')
    .machine('b', 'ready')
    .machine('c', 'maintenance', { linked: true, wantedSchematic: 'wanted' })
    .seen('c', CLONE);
  expect(stepsOf(given, 'c').map(({ type }) => type)).toEqual(['ReplaceImage']);
});

test.each(['pause', 'freeze'])('no image is replaced during a %s', (hold) => {
  expect(typesOf(withClone().with({ [hold]: HELD }))).toEqual([]);
});

test("a member's disk image of the template's minor version is replaced while the upgrade to it waits", () => {
  const given = withClone({}, { setId: 'cps', role: 'control-plane' }).with({ workingRelease: '1.12.6' });
  expect(stepsOf(given)).toContainEqual(expect.objectContaining({ type: 'ReplaceImage', to: '1.13.9' }));
});

test.each([
  [undefined, []],
  ['', ['ApplyConfig']],
])('after a timeout, a new machine with the schematic %j has the steps %j', (schematicId, expected) => {
  const facts = {
    contact: 'maintenance',
    timedOut: true,
    ...(schematicId !== undefined && { schematicId }),
  } as const;
  const given = aCluster(1).machine('a', 'maintenance').marked('a', { facts });
  expect(planCluster(given.build()).steps.map(({ type }) => type)).toEqual(expected);
});
