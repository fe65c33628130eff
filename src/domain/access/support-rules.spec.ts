import { ACCESS_MATRIX, type AccessRow } from './access-matrix';
import { applyStaffToken } from './apply-staff-token';
import { admitElevation, admitSupport } from './check-support';
import { supportReach, supportRoleOn, type SupportGrant } from './support-grant';

const now = new Date('2026-12-01T08:00:00Z');
const earlier = new Date('2026-12-01T07:59:59Z');
const later = new Date('2026-12-01T09:00:00Z');

describe('opening a support session', () => {
  test.each([
    { cluster: 'managed', consent: undefined, is: 'open' },
    { cluster: 'own', consent: undefined, is: 'SUPPORT_NOT_ALLOWED' },
    { cluster: 'own', consent: { until: null }, is: 'open' },
    { cluster: 'own', consent: { until: later }, is: 'open' },
    { cluster: 'own', consent: { until: earlier }, is: 'SUPPORT_NOT_ALLOWED' },
    { cluster: 'own', consent: { until: now }, is: 'SUPPORT_NOT_ALLOWED' },
    { cluster: 'none', consent: { until: null }, is: 'SUPPORT_NOT_ALLOWED' },
  ])('for the cluster $cluster with consent $consent gives $is', ({ cluster, consent, is }) => {
    const found = cluster === 'none' ? undefined : { id: 'c1', managed: cluster === 'managed' };
    const open = (): unknown => admitSupport([{ name: 'demo', found }], consent, now);
    if (is === 'open') {
      expect(open()).toEqual([{ id: 'c1', name: 'demo' }]);
    } else {
      expect(open).toThrow(expect.objectContaining({ code: is }));
    }
  });

  test('is refused if one cluster lacks consent, with the same message as for a missing cluster', () => {
    const refusal = (found: { id: string; managed: boolean } | undefined): unknown => {
      try {
        return admitSupport(
          [
            { name: 'open', found: { id: 'c1', managed: true } },
            { name: 'demo', found },
          ],
          undefined,
          now,
        );
      } catch (error) {
        return (error as Error).message;
      }
    };
    expect(refusal({ id: 'c2', managed: false })).toBe(refusal(undefined));
    expect(refusal(undefined)).toContain('demo');
  });
});

describe('elevating a support session', () => {
  const session = { clusters: [{ id: 'c1', name: 'demo' }], expiresAt: later, endedAt: null };
  test.each([
    { name: 'on a cluster in its scope', session, clusters: ['demo'], is: ['c1'] },
    {
      name: 'on a cluster outside its scope',
      session,
      clusters: ['demo', 'other'],
      is: 'SUPPORT_OUT_OF_SCOPE',
    },
    {
      name: 'after it expired',
      session: { ...session, expiresAt: now },
      clusters: ['demo'],
      is: 'SUPPORT_SESSION_CLOSED',
    },
    {
      name: 'after it was ended',
      session: { ...session, endedAt: earlier },
      clusters: ['demo'],
      is: 'SUPPORT_SESSION_CLOSED',
    },
  ])('$name gives $is', ({ session: of, clusters, is }) => {
    const elevate = (): unknown => admitElevation(of, clusters, now);
    if (typeof is === 'string') {
      expect(elevate).toThrow(expect.objectContaining({ code: is }));
    } else {
      expect(elevate()).toEqual(is);
    }
  });
});

describe('a support session', () => {
  const grant: SupportGrant = {
    sessionId: 's',
    staff: 'alice',
    reason: 'etcd is slow',
    expiresAt: later,
    clusters: [
      { id: 'c1', name: 'read', elevated: false },
      { id: 'c2', name: 'act', elevated: true },
    ],
  };

  test.each([
    { cluster: 'act', is: 'support-operator' },
    { cluster: 'read', is: 'support-viewer' },
    { cluster: 'foreign', is: 'support-viewer' },
    { cluster: undefined, is: 'support-viewer' },
  ])('has on the cluster $cluster the role $is', ({ cluster, is }) => {
    expect(supportRoleOn(grant, { name: cluster })).toBe(is);
  });

  test('reads all clusters in its scope and writes only to elevated ones', () => {
    expect(supportReach(grant, { reading: true })).toEqual({ clusterIds: ['c1', 'c2'], readOnly: true });
    expect(supportReach(grant, { reading: false })).toEqual({ clusterIds: ['c2'], readOnly: false });
  });

  const rows: readonly AccessRow[] = ACCESS_MATRIX;
  const may = (role: 'support-viewer' | 'support-operator'): string[] =>
    rows.filter((row) => row.reach[role] !== undefined).map(({ resource, verb }) => `${resource}:${verb}`);

  test('creates only its own read-only credentials, and cannot access secrets, templates or tokens', () => {
    const never =
      /^(kubeconfig|template|token|join-token|provider|support-(?!bundle:)|audit|quota)|:(delete|create)/;
    expect(may('support-operator').length).toBeGreaterThan(10);
    expect([...may('support-viewer'), ...may('support-operator')].filter((one) => never.test(one))).toEqual([
      'support-talosconfig:create',
      'support-talosconfig:create',
      'support-kubeconfig:create',
    ]);
  });

  test('is read-only until it is elevated', () => {
    const reads = /:(list|get|explain|list-upgrades|get-upgrade|watch)$/;
    expect(may('support-viewer').filter((one) => !reads.test(one))).toEqual(['support-talosconfig:create']);
    expect(may('support-operator')).toEqual(expect.arrayContaining(may('support-viewer')));
  });

  test('can pause a managed cluster but only read its machines, even when elevated', () => {
    const managed = rows.filter((row) => row.managed !== undefined);
    expect(managed.length).toBeGreaterThan(3);
    expect(managed.filter((row) => row.managed?.['support-operator'] !== undefined)).toMatchObject([
      { resource: 'support-bundle', verb: 'get' },
      { resource: 'cluster', verb: 'explain' },
      { resource: 'cluster', verb: 'pause' },
      { resource: 'cluster', verb: 'resume' },
      { resource: 'cluster', verb: 'retry-upgrade' },
      { resource: 'talos-api', verb: 'read' },
      { resource: 'metrics', verb: 'get' },
      { resource: 'logs', verb: 'get' },
      { resource: 'operation', verb: 'get' },
      { resource: 'event', verb: 'list' },
    ]);
  });
});

describe('a session that a platform restore has marked as ended', () => {
  test.each([
    ['was open', later, null, { endedAt: now, endedBy: 'restore' }],
    ['had expired', earlier, null, { endedAt: null, endedBy: null }],
    ["had ended with its operator's token", later, earlier, { endedAt: earlier, endedBy: 'token change' }],
  ])('is listed with its first end, if it %s', (_title, expiresAt, tokenEndedAt, end) => {
    const session = { expiresAt, endedAt: now, endedBy: 'restore' };
    expect(applyStaffToken(session, { expiresAt: null, endedAt: tokenEndedAt })).toEqual({
      expiresAt,
      ...end,
    });
  });
});
