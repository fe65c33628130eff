import { aHost } from '../../../test/support/capacity';
import { GIB } from '../shared/units';
import type { DomainCapacity } from './capacity-report';
import type { ProviderLoad } from './evaluate-capacity';
import { findHostUsers, judgeReboot, warnOfClosing, type HostedMachines } from './preview-closing';

const NOW = new Date('2026-06-01T12:00:00Z');
const SHAPE = { cpus: 2, memoryBytes: 4 * GIB, diskBytes: 20 * GIB };
const hosts = (...freeGib: number[]): DomainCapacity[] =>
  freeGib.map((free, at) => aHost(`pve${at + 1}`, free));

/** It has two machines of 4 GiB on pve1. */
const provider = (domains: DomainCapacity[] | null, more: Partial<ProviderLoad> = {}): ProviderLoad => ({
  name: 'rack',
  hasAlias: true,
  isLost: false,
  offeredClasses: [],
  report: domains && { reportedAt: NOW.toISOString(), domains },
  placed: [{ domain: 'pve1', shape: SHAPE, machines: 2 }],
  refused: 0,
  closed: [],
  olderAgents: [],
  ...more,
});
const closing = (named: ProviderLoad, ...others: ProviderLoad[]) => ({
  domain: 'pve1',
  named: [named],
  all: [named, ...others],
  now: NOW,
});
const closed = (name: string) => ({ closed: [{ name, by: 'ann', reason: 'x', at: NOW.toISOString() }] });

test.each([
  ['three other hosts with room', provider(hosts(40, 8, 8, 8)), []],
  ['two other hosts', provider(hosts(40, 8, 8)), [/has 2 failure domains.*majority/]],
  [
    'room for one of its two machines',
    provider(hosts(40, 4, 0, 0)),
    [/no room for 1 of the 2 machines in pve1/],
  ],
  ['room only on the host itself', provider(hosts(40, 3, 3, 3)), [/no room to repair/, /no room for 2 of/]],
  ['a single host', provider(hosts(40)), [/can create no machine/]],
  [
    'the other host closed',
    provider(hosts(40, 40), closed('pve2')),
    [/can create no machine/, /no room for 2/],
  ],
  ['no report', provider(null), [/room for repairs is not known/]],
  ['no report and no machine there', provider(null, { placed: [] }), [/not known/, /never reported .* pve1/]],
])('closing a host of a provider with %s warns accordingly', (_, named, warnings) => {
  expect(warnOfClosing(closing(named))).toEqual(warnings.map((one) => expect.stringMatching(one)));
});

test("another provider on the host is named until it is closed too, and another site's pve1 is not", () => {
  const rack = provider(hosts(40, 20, 20, 20));
  const workers = provider(hosts(40, 20, 20, 20), { name: 'workers' });
  const far = provider([{ ...aHost('far', 8), name: 'pve1' }], { name: 'far' });
  expect(findHostUsers(closing(rack, workers, far)).map((user) => user.provider.name)).toEqual([
    'rack',
    'workers',
  ]);
  expect(warnOfClosing(closing(rack, workers, far))).toEqual([
    expect.stringContaining('workers also places'),
  ]);
  expect(warnOfClosing(closing(rack, { ...workers, ...closed('pve1') }))).toEqual([]);
});

test.each<[HostedMachines['role'], number, number, number, boolean, RegExp]>([
  ['control-plane', 1, 1, 0, true, /down: it has one machine/],
  ['control-plane', 1, 3, 2, false, /keep serving: 2 of 3/],
  ['control-plane', 1, 3, 1, true, /down: 1 of 3/],
  ['control-plane', 1, 2, 1, true, /down: 1 of 2/],
  ['control-plane', 2, 5, 3, false, /keep serving/],
  ['worker', 1, 2, 1, false, /^1 of 2 workers would be ready, and 1 data disk would be away/],
  ['worker', 1, 2, 0, true, /^0 of 2 workers/],
])(
  'for the role %s, with %d of %d machines on the host and %d ready elsewhere, a reboot is an outage: %s',
  (role, here, total, readyElsewhere, isOutage, message) => {
    expect(
      judgeReboot([{ cluster: 'acme/shop', role, here, total, readyElsewhere, dataDisks: 1 }]),
    ).toMatchObject([{ isOutage, message: expect.stringMatching(message) }]);
  },
);
