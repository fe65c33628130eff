import { aHost } from '../../../test/support/capacity';
import { GIB, MINUTE_MS } from '../shared/units';
import { BUILT_IN_TIERS, type SizeTier } from '../sizes/size-tiers';
import { addUpPlaced, addUpResource } from './add-up-resources';
import type { DomainCapacity, Resource } from './capacity-report';
import { countFleetRoom, countGroups, countTakenOver } from './count-room';
import {
  evaluateCapacity,
  type CapacityVerdict,
  type PlacedMachines,
  type ProviderLoad,
} from './evaluate-capacity';
import { RoomLedger } from './room-ledger';

const NOW = new Date('2026-06-01T12:00:00Z');
const sizeOf = (name: string): SizeTier => BUILT_IN_TIERS.find((tier) => tier.name === name) as SizeTier;
/** Three machines, each with 2 CPUs, 4 GiB and a disk of 20 GiB. */
const M = sizeOf('m');
const pool = (id: string, available: number, more: Partial<Resource> = {}): Resource => ({
  id,
  total: 1000 * GIB,
  promised: 0,
  available,
  ...more,
});
const threeHosts = (freeGib: number, more: Partial<DomainCapacity> = {}): DomainCapacity[] =>
  ['a', 'b', 'c'].map((name) => aHost(name, freeGib, more));

test.each<[string, DomainCapacity[], number | null, number | null]>([
  ['three hosts with 9 GiB each', threeHosts(9), 2, 2],
  ['room on one of three hosts', [aHost('a', 24), aHost('b', 3), aHost('c', 3)], 2, 0],
  ['uneven room', [aHost('a', 40), aHost('b', 8), aHost('c', 4)], 4, 1],
  ['one offline host', [...threeHosts(12).slice(1), aHost('a', 12, { problem: 'is offline' })], 2, 0],
  ['seven addresses for all hosts', threeHosts(60, { addresses: pool('range', 7) }), 2, 2],
  ['a shared storage with 130 GiB', threeHosts(60, { storage: pool('ceph', 130 * GIB) }), 2, 2],
  [
    'hosts with one CPU',
    threeHosts(60, { cpus: { id: 'cpus', total: 1, promised: 0, machineLimit: 1 } }),
    0,
    0,
  ],
  ['a report without limits', [{ name: '' }], null, null],
])('%s: the room for size m is counted, also with one machine for each host', (_, domains, fits, spread) => {
  expect(countGroups(domains, M)).toEqual({ fits, spread });
});

test('hosts that two providers share count once, and separate ones add up', () => {
  const shared = threeHosts(8);
  expect(countFleetRoom([shared, shared], M)).toBe(2);
  expect(countFleetRoom([shared, [aHost('d', 12)]], M)).toBe(3);
  expect(addUpResource([...shared, ...shared], 'memory')).toEqual({
    total: 192 * GIB,
    promised: 168 * GIB,
    available: 24 * GIB,
  });
});

test('a control plane is not split over two providers, and no report gives no count', () => {
  expect([countFleetRoom([[aHost('a', 8)], [aHost('b', 8)]], M), countFleetRoom([], M)]).toEqual([0, null]);
});

test('a limit that exempts repairs stops new control planes, but no move', () => {
  const domains = threeHosts(8, { storage: pool('thin', 0, { exemptsRepairs: true }) });
  expect([countGroups(domains, M).fits, countTakenOver(domains, [M, M, M])]).toEqual([0, 2]);
});

describe("a provider's verdict", () => {
  const on = (domain: string, machines: number): PlacedMachines => ({ domain, machines, shape: M.shape });
  const aProvider = (
    domains: DomainCapacity[] | undefined,
    more: Partial<ProviderLoad> = {},
    ageMs = 0,
  ): ProviderLoad => ({
    name: 'rack',
    hasAlias: true,
    closed: [],
    olderAgents: [],
    isLost: false,
    offeredClasses: [],
    report:
      domains === undefined ? null : { reportedAt: new Date(NOW.getTime() - ageMs).toISOString(), domains },
    placed: [],
    refused: 0,
    ...more,
  });
  const judge = (provider: ProviderLoad, ...others: ProviderLoad[]): CapacityVerdict =>
    evaluateCapacity(provider, [provider, ...others], BUILT_IN_TIERS, NOW);

  test.each([
    [4, []],
    [5, ['If a fails, the other hosts have no room for 1 of its 5 machines.']],
  ])(
    'with room for four machines elsewhere, %i on the fullest host give the warnings %j',
    (machines, warnings) => {
      expect(judge(aProvider(threeHosts(8), { placed: [on('a', machines), on('b', 1)] })).warnings).toEqual(
        warnings,
      );
    },
  );

  test("another provider's machines on the same host need room too", () => {
    const workers = aProvider(threeHosts(8), { name: 'workers', placed: [on('a', 2)] });
    expect(judge(aProvider(threeHosts(8), { placed: [on('a', 3)] }), workers).warnings).toEqual([
      'If a fails, the other hosts have no room for 1 of its 5 machines.',
    ]);
  });

  test('a provider without a machine on a full host is not warned of its loss', () => {
    expect(
      judge(aProvider(threeHosts(8)), aProvider(threeHosts(8), { placed: [on('a', 9)] })).warnings,
    ).toEqual([]);
  });

  test('a single host gets a note and no warning', () => {
    expect(judge(aProvider([aHost('', 8)], { placed: [on('', 9)] }))).toMatchObject({
      warnings: [],
      notes: [expect.stringContaining('single host')],
    });
  });

  test.each([
    ['an alias', { hasAlias: true }, ['No further control plane fits.']],
    [
      'an offered class',
      { hasAlias: false, offeredClasses: [{ name: 'small', shape: M.shape }] },
      ['No further worker fits.'],
    ],
    ['neither', { hasAlias: false }, []],
  ])('a full provider with %s warns only if something is sent to it', (_, more, warnings) => {
    expect(judge(aProvider([aHost('', 1)], more)).warnings).toEqual(warnings);
  });

  test.each([
    ['no report', aProvider(undefined, { placed: [on('a', 500)] })],
    ['an old report', aProvider([aHost('a', 0)], {}, 6 * MINUTE_MS)],
    ['a report from the future', aProvider([aHost('a', 0)], {}, -60 * MINUTE_MS)],
    ['a declared loss', aProvider([aHost('a', 0)], { isLost: true, refused: 1 })],
  ])('a provider with %s is not taken for full', (_, provider) => {
    expect(judge(provider)).toEqual({ room: [], warnings: [], notes: [expect.any(String)] });
  });

  test('a refusal for lack of room is a warning even without a report', () => {
    expect(judge(aProvider(undefined, { refused: 2 })).warnings).toEqual([
      'It has refused 2 machines for lack of room.',
    ]);
  });
});

test('a data disk takes storage like the system disk', () => {
  const shape = { ...M.shape, dataDiskBytes: 80 * GIB };
  const host = aHost('a', 60, { storage: pool('ceph', 250 * GIB) });
  expect(new RoomLedger().countRoom(host, { shape, isRepair: false })).toBe(2);
  expect(addUpPlaced([{ machines: 2, shape }]).diskBytes).toBe(200 * GIB);
});
