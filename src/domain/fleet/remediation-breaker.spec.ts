import { later, T0 } from '../../../test/support/a-cluster';
import {
  COOL_DOWN_MS,
  MIN_FAILING_CLUSTERS,
  nextBreakers,
  type MachineFailure,
  type MachineGroup,
} from './remediation-breaker';

const group = (
  failing: number,
  machines: number,
  more: Partial<MachineGroup> = {},
  failure: Partial<MachineFailure> = {},
): MachineGroup => ({
  ...{ providerId: 'metal', providerName: 'platform/metal', failureDomain: null, ofPlatform: true, machines },
  failures: Array.from({ length: failing }, (_, index) => ({
    clusterId: `c${index}`,
    since: T0,
    isReachable: false,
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
    'managed machines that are still reachable opens no breaker',
    [group(9, 9, {}, { isReachable: true })],
    [],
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
  expect(nextBreakers([group(5, 5, {}, { since: later(2) })], released, later(3))[0]).toMatchObject({
    openedAt: later(3),
    releasedAt: null,
  });
});
