import { admitTokenMaker, admitTokenRole, OBJECTION_MS } from './admit-token';

const now = new Date('2026-12-01T00:00:00Z');
const later = new Date(now.getTime() + OBJECTION_MS);
const base = { maker: 'tenant', role: 'viewer', forClusters: false, recovery: undefined } as const;

test.each([
  { ...base, is: undefined },
  { ...base, role: 'platform-admin', is: 'TOKEN_ROLE_INVALID' },
  { ...base, maker: 'platform', is: 'TOKEN_ROLE_INVALID' },
  { ...base, maker: 'platform', role: 'platform-admin', is: undefined },
  { ...base, maker: 'platform', role: 'platform-admin', forClusters: true, is: 'TOKEN_ROLE_INVALID' },
  { ...base, role: 'operator', forClusters: true, is: undefined },
  { ...base, role: 'admin', forClusters: true, is: 'TOKEN_ROLE_INVALID' },
] as const)(
  '$maker creating a $role token (cluster-scoped: $forClusters) gives the error $is',
  ({ is, ...input }) => {
    const admit = (): void => admitTokenRole(input);
    if (is === undefined) {
      expect(admit).not.toThrow();
    } else {
      expect(admit).toThrow(expect.objectContaining({ code: is }));
    }
  },
);

test.each([
  { name: 'a token that a tenant creates is valid at once', input: base, hasAdmin: true, begins: undefined },
  {
    name: 'the first admin token that the platform creates is valid at once',
    input: { ...base, maker: 'visitor', role: 'admin' },
    hasAdmin: false,
    begins: undefined,
  },
  {
    name: 'a recovery admin token is valid only after a delay',
    input: { ...base, maker: 'visitor', role: 'admin', recovery: 'lost' },
    hasAdmin: true,
    begins: later,
  },
] as const)('$name', ({ input, hasAdmin, begins }) => {
  expect(admitTokenMaker(input, { hasAdmin, now })).toEqual(begins);
});

test.each([
  { role: 'admin', hasAdmin: true, recovery: undefined },
  { role: 'operator', hasAdmin: false, recovery: undefined },
  { role: 'viewer', hasAdmin: true, recovery: 'lost' },
] as const)(
  "the platform cannot create a tenant's $role token (tenant has an admin: $hasAdmin)",
  ({ hasAdmin, ...one }) => {
    const input = { ...base, ...one, maker: 'visitor' } as const;
    expect(() => admitTokenMaker(input, { hasAdmin, now })).toThrow(
      expect.objectContaining({ code: 'TENANT_HAS_ADMIN' }),
    );
  },
);
