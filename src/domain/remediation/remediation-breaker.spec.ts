import { later, T0 } from '../../../test/support/a-cluster';
import {
  COOL_DOWN_MS,
  DISTURBANCE_MS,
  MIN_FAILING_CLUSTERS,
  MIN_FAILURE_MS,
  nextBreakers,
  type MachineFailure,
  type MachineGroup,
} from './remediation-breaker';

const FAILED_AT = later(-MIN_FAILURE_MS);
const before = (ms: number): Date => new Date(FAILED_AT.getTime() - ms);

const group = (
  failing: number,
  machines: number,
  more: Partial<MachineGroup> = {},
  failure: Partial<MachineFailure> = {},
): MachineGroup => ({
  providerId: 'metal',
  providerName: 'platform/metal',
  failureDomain: null,
  ofPlatform: true,
  machines,
  sharedBy: null,
  failures: Array.from({ length: failing }, (_, index) => ({
    clusterId: `c${index}`,
    tenantId: `t${index}`,
    since: FAILED_AT,
    isReachable: false,
    isPlanned: false,
    disturbedAt: [],
    ...failure,
  })),
  ...more,
});

test.each<[string, MachineGroup[], string[]]>([
  [
    'three of ten machines opens the installation and provider breakers',
    [group(3, 10)],
    ['installation', 'metal'],
  ],
  ['three of eleven machines opens no breaker', [group(3, 11)], []],
  ['too few clusters opens no breaker', [group(MIN_FAILING_CLUSTERS - 1, 2)], []],
  ['five machines of one cluster opens no breaker', [group(5, 5, {}, { clusterId: 'one' })], []],
  [
    "one failure domain opens only that domain's breaker",
    [group(4, 4, { failureDomain: 'a' }), group(0, 40, { failureDomain: 'b' })],
    ['metal/a'],
  ],
  [
    "a tenant's provider opens only that provider's breaker",
    [group(9, 9, { providerId: 'own', ofPlatform: false }, { isReachable: true }), group(0, 3)],
    ['own'],
  ],
  [
    "one tenant's offered workers opens no breaker",
    [group(9, 9, { ofPlatform: false, sharedBy: ['one', 'two'] }, { tenantId: 'one' })],
    [],
  ],
  [
    "the offered workers of a provider's only tenant opens that provider's breaker",
    [group(9, 9, { ofPlatform: false, sharedBy: ['one'] }, { tenantId: 'one' })],
    ['metal'],
  ],
  [
    "three tenants' offered workers opens only their provider's breaker",
    [group(3, 9, { ofPlatform: false, sharedBy: ['t0', 't1', 't2', 't3'] })],
    ['metal'],
  ],
  [
    "one tenant's managed machines opens the breakers",
    [group(3, 9, {}, { tenantId: 'one' })],
    ['installation', 'metal'],
  ],
  [
    'managed machines that are still reachable opens no breaker',
    [group(9, 9, {}, { isReachable: true })],
    [],
  ],
  [
    'every machine for a few seconds opens no breaker',
    [group(4, 4, {}, { since: later(1 - MIN_FAILURE_MS) })],
    [],
  ],
  ['machines under a restore or an upgrade opens no breaker', [group(3, 4, {}, { isPlanned: true })], []],
  [
    'machines that just got a config or a reboot opens no breaker',
    [group(3, 4, {}, { disturbedAt: [before(1000)] })],
    [],
  ],
  [
    'machines that were configured earlier and power-cycled later opens the breakers',
    [group(3, 4, {}, { disturbedAt: [before(DISTURBANCE_MS), T0] })],
    ['installation', 'metal'],
  ],
])('a failure of %s', (_, groups, ids) => {
  expect(nextBreakers(groups, [], T0).map(({ id }) => id)).toEqual(ids);
});

const open = nextBreakers([group(5, 5)], [], T0);

test('a breaker closes by itself after the cool-down', () => {
  const recovered = nextBreakers([group(1, 5)], open, T0);
  expect(nextBreakers([group(1, 5)], recovered, later(COOL_DOWN_MS - 1))).toHaveLength(2);
  expect(nextBreakers([group(1, 5)], recovered, later(COOL_DOWN_MS))).toEqual([]);
});

test('a released breaker opens again only for new failures', () => {
  const released = open.map((breaker) => ({ ...breaker, releasedAt: later(1) }));
  expect(nextBreakers([group(5, 5)], released, later(3))).toEqual(released);
  expect(
    nextBreakers([group(5, 5, {}, { since: later(2) })], released, later(MIN_FAILURE_MS + 2))[0],
  ).toMatchObject({
    openedAt: later(MIN_FAILURE_MS + 2),
    releasedAt: null,
  });
});
