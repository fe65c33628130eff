import { holderOf, isHeld, leaseOf } from './leader-leases';

test.each([
  ['- --leader-elect=true', { namespace: 'kube-system', name: 'kube-scheduler' }],
  ['- --leader-elect-lease-duration=0', { namespace: 'kube-system', name: 'kube-scheduler' }],
  ['- --leader-elect=False', undefined],
  [
    '- --leader-elect-resource-name=mine\n- --leader-elect-resource-namespace=locks',
    { namespace: 'locks', name: 'mine' },
  ],
])('a scheduler with the flags %j has the lease %j', (flags, lease) => {
  expect(leaseOf('kube-scheduler', flags)).toEqual(lease);
});

test("a scheduler's config can rename its lease, and a flag overrides that", () => {
  const config = { resourceName: 'mine', resourceNamespace: 'locks' };
  expect(leaseOf('kube-scheduler', '', config)).toEqual({ namespace: 'locks', name: 'mine' });
  expect(leaseOf('kube-scheduler', '--leader-elect-resource-name=other', config)?.name).toBe('other');
});

test.each([
  ['was renewed within its duration is held', { renewTime: '2026-01-01T00:00:50.000000Z' }, true],
  ['has expired is not held', { renewTime: '2026-01-01T00:00:44.000000Z' }, false],
  ['was released is not held', { renewTime: '2026-01-01T00:00:50.000000Z', holderIdentity: '' }, false],
  ['was never renewed is not held', {}, false],
])('a lease that %s', (_, spec, expected) => {
  const lease = { holderIdentity: 'a', leaseDurationSeconds: 15, ...spec };
  expect(isHeld(lease, new Date('2026-01-01T00:01:00Z'))).toBe(expected);
});

test.each([
  ['cp-1_0b7e', 'cp-1', '0b7e'],
  ['cp_1_0b7e', 'cp_1', '0b7e'],
  ['', '', ''],
])(
  'the holder identity "%s" names the host "%s" and the process "%s"',
  (holderIdentity, hostname, process) => {
    expect(holderOf({ holderIdentity, renewTime: 'then' })).toEqual({ hostname, process, renewal: 'then' });
  },
);
