import { ACCESS_MATRIX, type AccessKey, type AccessRow } from './access-matrix';
import { decideAccess } from './decide-access';
import { explainRefusal } from './explain-refusal';
import { isPlatformRole, ROLES, type AccessRole } from './roles';

const rows: readonly AccessRow[] = ACCESS_MATRIX;
const refusals = rows.flatMap((row) =>
  ROLES.flatMap((role) =>
    [true, false].map((ownTenant) => ({
      row,
      role,
      ownTenant,
      access: { resource: row.resource, verb: row.verb } as AccessKey,
    })),
  ),
);

describe('explainRefusal', () => {
  test('a denial suggests only roles that are allowed', () => {
    const forbidden = refusals.filter((one) => decideAccess(one) === 'forbidden');
    expect(forbidden.length).toBeGreaterThan(50);
    for (const { row, role, ownTenant, access } of forbidden) {
      const { help } = explainRefusal({ role, access, ownTenant, tenantName: 'acme' });
      const words = / role ([-\w]+(?:(?:, | or )[-\w]+)*)/.exec(help)?.[1];
      const named = (words?.split(/, | or /) ?? []) as AccessRole[];
      expect([help, named.filter((one) => (row.reach[one] ?? row.managed?.[one]) === undefined)]).toEqual([
        help,
        [],
      ]);
      expect(help.includes('pass --tenant')).toBe(
        isPlatformRole(role) && named.length > 0 && !named.some(isPlatformRole),
      );
    }
  });

  test.each(['platform-support', 'platform-admin'] as const)(
    'a denial names support open to %s exactly where a session is allowed',
    (role) => {
      const denied = refusals.filter(
        (one) => one.role === role && !one.ownTenant && decideAccess(one) === 'forbidden',
      );
      for (const { access } of denied) {
        const allows = (as: AccessRole): boolean =>
          decideAccess({ role: as, ownTenant: true, access, managed: false }) === 'allowed';
        const { help } = explainRefusal({ role, access, ownTenant: false, tenantName: 'acme' });
        expect([access, help.includes('support open'), help.includes('support elevate')]).toEqual([
          access,
          allows('support-operator'),
          allows('support-operator') && !allows('support-viewer'),
        ]);
      }
    },
  );

  test.each([
    {
      name: 'a platform operator inside a tenant',
      refusal: { role: 'platform-admin', ownTenant: false, access: { resource: 'cluster', verb: 'list' } },
      help: 'Open a support session, and pass its --context: quorate support open --tenant acme --cluster NAME --reason WHY.',
    },
    {
      name: 'a platform operator who asks for what no support session gets',
      refusal: { role: 'platform-admin', ownTenant: false, access: { resource: 'backup', verb: 'list' } },
      help: 'Use a token of tenant acme with the role viewer, operator or admin: pass --tenant acme or set QUORATE_TENANT, and put the token in QUORATE_TOKEN (over HTTP, in Authorization: Bearer).',
    },
    {
      name: "support staff who ask for a tenant's audit log",
      refusal: { role: 'platform-support', ownTenant: false, access: { resource: 'audit', verb: 'list' } },
      help: 'Use a platform token with the role platform-admin or platform-auditor.',
    },
    {
      name: 'support staff who add a provider to the platform',
      refusal: {
        role: 'platform-support',
        ownTenant: true,
        access: { resource: 'provider', verb: 'create' },
      },
      help: 'Use a platform token with the role platform-admin.',
    },
    {
      name: 'a role that is too low',
      refusal: { role: 'viewer', ownTenant: true, access: { resource: 'template', verb: 'sync' } },
      help: 'Ask an admin of tenant acme for a token with the role operator or admin.',
    },
    {
      name: 'a support session that may act after it is elevated',
      refusal: { role: 'support-viewer', ownTenant: true, access: { resource: 'cluster', verb: 'pause' } },
      help: 'Elevate the session on this cluster: quorate support elevate SESSION --cluster NAME --reason WHY.',
    },
    {
      name: 'a support session that asks for a secret',
      refusal: {
        role: 'support-operator',
        ownTenant: true,
        access: { resource: 'kubeconfig', verb: 'create' },
      },
      help: 'Support sessions cannot do this; ask the tenant.',
    },
    {
      name: 'a tenant admin who tries a platform action',
      refusal: { role: 'admin', ownTenant: true, access: { resource: 'tenant', verb: 'create' } },
      help: 'Use a platform token with the role platform-admin.',
    },
  ] as const)('tells $name how to get access', ({ refusal, help }) => {
    expect(explainRefusal({ ...refusal, tenantName: 'acme' }).help).toBe(help);
  });
});
