/** Calls every OpenAPI route without a token, with an invalid one, in the wrong role and in the wrong tenant. */
import { findAccessRow, type AccessKey } from '../../src/domain/access/access-matrix';
import { decideAccess } from '../../src/domain/access/decide-access';
import { TENANT_ROLES } from '../../src/domain/access/roles';
import { RouteRegistry } from '../../src/platform/http/route-registry';
import { newId } from '../../src/platform/ids';
import { WebhookReceiver } from '../fakes/webhook-receiver';
import { createTestApi, HIDDEN_PROVIDER, type Answered, type TestApi, managedTemplate } from '../support/api';
import { logInJob } from '../support/job-login';
import { validBodies, type Body } from '../support/valid-bodies';

/** Data of tenant globex, which no response to tenant acme may contain. */
const FOREIGN = {
  cluster: 'globex-secret-cluster',
  provider: 'globex-own-metal',
  machineClass: 'globex-class',
  token: 'globex-robot',
  event: 'globex-event-text',
  invitation: 'globex-invited',
  machine: 'globex-cp-1',
  webhook: 'globex-pager',
} as const;

const CHECK_ID = newId();

interface Operation {
  readonly id: string;
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly isPublic: boolean;
  readonly access: { readonly resource: string; readonly verb: string };
  readonly parameters: readonly string[];
}

let bodies: Readonly<Record<string, Body>>;
const bodyOf = ({ id }: Operation): Body => bodies[id] ?? {};
const hasBody = ({ method }: Operation): boolean => method !== 'GET' && method !== 'DELETE';

describe('isolation over REST', () => {
  let api: TestApi;
  let receiver: WebhookReceiver;
  let operations: readonly Operation[];
  let foreignIds: readonly string[];
  beforeAll(async () => {
    receiver = await WebhookReceiver.start();
    bodies = validBodies({
      cluster: FOREIGN.cluster,
      provider: FOREIGN.provider,
      machineClass: 'none',
      url: receiver.url,
    });
    api = await createTestApi({ TENANT_BUCKET_NETWORKS: '127.0.0.1/32' });
    foreignIds = await fillGlobex(api);
    operations = await readOperations(api);
  });
  afterAll(() => Promise.all([api.close(), receiver.stop()]));

  /** Fills in a route's path with the IDs and names of tenant globex. */
  const urlOf = ({ path }: Operation, tenant: string): string =>
    path
      .replace('{tenant}', tenant)
      .replace('{cluster}', FOREIGN.cluster)
      .replace('{machine}', FOREIGN.machine)
      .replace('{operation}', foreignIds[0] ?? '')
      .replace('{check}', CHECK_ID)
      .replace('{version}', '1.13.9')
      .replace('{session}', foreignIds[1] ?? '')
      .replace('{backup}', foreignIds.at(-1) ?? '')
      .replace('{binding}', foreignIds[1] ?? '')
      .replace('{joinToken}', foreignIds.at(-2) ?? '')
      .replace('{invitation}', foreignIds.at(-3) ?? '')
      .replace('{agent}', 'globex-agent')
      .replace('{tier}', 'xs')
      .replace('{webhook}', FOREIGN.webhook)
      .replace(
        '{name}',
        path.includes('machine-classes')
          ? FOREIGN.machineClass
          : path.includes('providers')
            ? FOREIGN.provider
            : FOREIGN.token,
      );
  const send = (operation: Operation, tenant: string, token?: string): Promise<Answered> =>
    api.send(operation.method, urlOf(operation, tenant), {
      token,
      ...(hasBody(operation) ? { body: bodyOf(operation) } : {}),
    });
  /** What is not there is called as the path calls it. */
  const namedFirst = (operation: Operation): unknown => {
    const at = operation.path.split('/').findIndex((part) => /^\{(?!tenant\})/.test(part));
    const [name = ''] = (urlOf(operation, 'acme').split('/')[at] ?? '').split(':');
    return expect.stringMatching(new RegExp(`^there is no [a-z ]+ ${name}$`));
  };
  const inTenant = (): readonly Operation[] => operations.filter(({ path }) => path.includes('{tenant}'));
  const isWatch = ({ path }: Operation): boolean => path.endsWith('/watch');
  const nameOf = ({ method, path }: Operation): string => `${method} ${path}`;

  /** Finds foreign data in a response, ignoring text that the caller sent itself. */
  function leaks(answer: Answered, sent: string): string[] {
    const text = JSON.stringify([answer.text, answer.headers]);
    const secrets = [
      ...Object.values(FOREIGN),
      ...foreignIds,
      HIDDEN_PROVIDER,
      api.tenantIds.globex,
      api.tenantIds.platform,
    ];
    return secrets.filter((secret) => text.includes(secret) && !sent.includes(secret));
  }

  test('the document lists every declared route, and each that is not public has a row of the access matrix', () => {
    const declared = api.app
      .get(RouteRegistry)
      .routes.map((route) => `${route.method} /api/v1/${route.path}`);
    expect(operations.map(nameOf).sort()).toEqual([...declared].sort());
    expect(operations.filter((o) => !o.isPublic && findAccessRow(o.access) === undefined)).toEqual([]);
    expect(operations.length).toBeGreaterThan(25);
  });

  test("the leak check finds every marker in the owner's own responses", async () => {
    const admin = await api.token('globex', 'admin');
    const answers = await Promise.all(
      [
        'clusters',
        'providers',
        'machine-classes',
        'tokens',
        'invitations',
        'events',
        'webhooks',
        `clusters/${FOREIGN.cluster}/machines`,
      ].map((path) => api.send('GET', `tenants/globex/${path}`, { token: admin })),
    );
    expect(answers.flatMap((answer) => leaks(answer, ''))).toEqual(
      expect.arrayContaining(Object.values(FOREIGN)),
    );
  });

  test('a platform admin can follow a remediation and no other operation', async () => {
    const token = await api.token('platform', 'platform-admin');
    const cluster = 'tenants/globex/clusters/' + FOREIGN.cluster;
    const started = await api.send('POST', `${cluster}/machines/${FOREIGN.machine}:remediate`, {
      token,
      body: { reason: 'bad disk' },
    });
    expect(started.body).toMatchObject({ kind: 'remediate' });
    const read = async (id: unknown, as: string): Promise<number> =>
      (await api.send('GET', `tenants/globex/operations/${String(id)}`, { token: as })).status;
    expect(await read(started.body.id, token)).toBe(200);
    expect(await read(foreignIds[0], token)).toBe(404);
    expect(await read(started.body.id, await api.token('platform', 'platform-support'))).toBe(403);
  });

  test('a request without a token gets 401 on every non-public route', async () => {
    for (const operation of operations) {
      const answer = await send(operation, 'globex');
      const isTurnedAway = answer.status === 401 && answer.body.code === 'TOKEN_MISSING';
      expect([nameOf(operation), isTurnedAway]).toEqual([nameOf(operation), !operation.isPublic]);
      expect(leaks(answer, urlOf(operation, 'globex'))).toEqual([]);
    }
  });

  test('expired, revoked, truncated and invented tokens are all refused in the same words', async () => {
    const expired = await api.token('globex', 'admin', new Date(Date.now() - 1000));
    const revoked = await api.token('globex', 'admin');
    await api.sql.query(
      `UPDATE api_tokens SET revoked_at = now() WHERE created_at = (SELECT max(created_at) FROM api_tokens)`,
    );
    const valid = await api.token('globex', 'admin');
    for (const token of [expired, revoked, valid.slice(0, -1), `${valid}x`, 'qt_invented', 'nonsense']) {
      for (const operation of operations.filter((o) => !o.isPublic)) {
        const answer = await send(operation, 'globex', token);
        expect([nameOf(operation), answer.status, answer.body.code]).toEqual([
          nameOf(operation),
          401,
          'TOKEN_INVALID',
        ]);
      }
    }
  });

  test.each(TENANT_ROLES)(
    'a %s of another tenant learns nothing, not even that the tenant exists',
    async (role) => {
      const token = await api.token('acme', role);
      for (const operation of inTenant()) {
        const absent = await send(operation, 'nobody', token);
        for (const tenant of ['globex', 'platform']) {
          const foreign = await send(operation, tenant, token);
          expect([nameOf(operation), foreign.status, foreign.body.code]).toEqual([
            nameOf(operation),
            404,
            'TENANT_NOT_FOUND',
          ]);
          expect(withoutRequest(foreign, tenant)).toEqual(withoutRequest(absent, 'nobody'));
          expect(leaks(foreign, urlOf(operation, tenant))).toEqual([]);
        }
      }
    },
  );

  test.each(TENANT_ROLES)('a %s gets 403 exactly where the matrix has no row for it', async (role) => {
    const token = await api.token('acme', role);
    for (const operation of operations.filter((o) => !o.isPublic && !isWatch(o))) {
      const allowed = findAccessRow(operation.access)?.reach[role] !== undefined;
      if (allowed && operation.method !== 'GET') {
        continue;
      }
      const answer = await send(operation, 'acme', token);
      expect([nameOf(operation), answer.status === 403]).toEqual([nameOf(operation), !allowed]);
    }
  });

  test('a guest may use exactly these routes', () => {
    for (const role of ['guest', 'cluster-guest'] as const) {
      const allowed = operations.filter(
        ({ access }) => decideAccess({ role, ownTenant: true, access: access as AccessKey }) === 'allowed',
      );
      expect(allowed.map(({ id }) => id).sort()).toEqual([
        'createKubeconfig',
        'createSignInLink',
        'endLogin',
        'getTenant',
        'listClusters',
        'listPermissions',
        'listTenants',
        'summarizeClusters',
        'whoAmI',
      ]);
    }
  });

  test("a job's login has its role and the right to preview in its own tenant, and its ID token opens nothing", async () => {
    const { login, idToken } = await logInJob(api, 'acme', { role: 'guest', preview: true });
    const byRight = ['validateTemplate', 'previewTemplate'];
    const routes = operations.filter((o) => !o.isPublic && !isWatch(o) && o.id !== 'endLogin');
    for (const operation of routes) {
      const allowed =
        findAccessRow(operation.access)?.reach.guest !== undefined || byRight.includes(operation.id);
      const own = await send(operation, 'acme', login);
      const foreign = await send(operation, 'globex', login);
      const raw = await send(operation, 'acme', idToken);
      expect([nameOf(operation), own.status === 403, raw.status]).toEqual([nameOf(operation), !allowed, 401]);
      if (operation.path.includes('{tenant}')) {
        expect([nameOf(operation), foreign.body.code]).toEqual([nameOf(operation), 'TENANT_NOT_FOUND']);
      }
      expect(leaks(foreign, urlOf(operation, 'globex'))).toEqual([]);
    }
  });

  test('a support session gets 403 exactly where the matrix has no row for it, and sees nothing tenant-wide', async () => {
    const staff = await api.token('platform', 'platform-support');
    const opened = await api.send('POST', 'tenants/globex/support-sessions', {
      token: staff,
      body: { reason: 'made-by-the-walk', clusters: [FOREIGN.cluster] },
    });
    const token = opened.body.token as string;
    const tenantWide = [FOREIGN.provider, FOREIGN.machineClass, FOREIGN.token];
    for (const operation of operations.filter((o) => !o.isPublic && !isWatch(o))) {
      const allowed = findAccessRow(operation.access)?.reach['support-viewer'] !== undefined;
      const answer = await send(operation, 'globex', token);
      expect([nameOf(operation), answer.status === 403]).toEqual([nameOf(operation), !allowed]);
      expect([nameOf(operation), answer.status < 500]).toEqual([nameOf(operation), true]);
      const told = tenantWide.filter((name) => answer.text.includes(name));
      expect([nameOf(operation), told]).toEqual([nameOf(operation), []]);
      if (operation.path.includes('{tenant}')) {
        expect((await send(operation, 'acme', token)).body.code).toBe('TENANT_NOT_FOUND');
      }
    }
  });

  test.each([
    { role: 'guest', scope: FOREIGN.cluster, as: 'cluster-guest' },
    { role: 'guest', scope: 'globex-*', as: 'cluster-guest' },
    { role: 'viewer', scope: FOREIGN.cluster, as: 'cluster-viewer' },
    { role: 'viewer', scope: 'globex-*', as: 'cluster-viewer' },
    { role: 'operator', scope: FOREIGN.cluster, as: 'cluster-operator' },
    { role: 'operator', scope: 'globex-*', as: 'prefix-operator' },
  ] as const)('a $role token for $scope reaches that cluster and nothing else', async (one) => {
    const admin = await api.token('globex', 'admin');
    const other = managedTemplate('the-other-cluster');
    await api.send('POST', 'tenants/globex/templates:sync', { token: admin, body: { template: other } });
    const listed = await api.send('GET', 'tenants/globex/operations?cluster=the-other-cluster', {
      token: admin,
    });
    const otherOperation = listed.body.items[0].id as string;
    const { body } = await api.send('POST', 'tenants/globex/tokens', {
      token: admin,
      body: { name: `scoped-${newId()}`, role: one.role, clusters: [one.scope] },
    });
    const token = body.token as string;
    const elsewhere = [FOREIGN.provider, FOREIGN.machineClass, FOREIGN.token, 'the-other-cluster'];
    const routes = operations.filter((o) => !o.isPublic && !isWatch(o));
    const isAllowed = ({ access }: (typeof routes)[number]): boolean =>
      findAccessRow(access)?.reach[one.as] !== undefined;
    // An allowed deletion would take the walk's own objects.
    for (const operation of routes.filter((o) => o.method !== 'DELETE' || !isAllowed(o))) {
      const allowed = isAllowed(operation);
      const answer = await send(operation, 'globex', token);
      // The walk's new cluster has a name outside the prefix.
      const isRefused = !allowed || operation.id === 'createCluster';
      expect([nameOf(operation), answer.body?.code === 'FORBIDDEN']).toEqual([nameOf(operation), isRefused]);
      expect([nameOf(operation), answer.status < 500]).toEqual([nameOf(operation), true]);
      const told = elsewhere.filter(
        (name) => answer.text.includes(name) && !urlOf(operation, 'globex').includes(name),
      );
      expect([nameOf(operation), told]).toEqual([nameOf(operation), []]);
      if (operation.path.includes('{tenant}')) {
        expect((await send(operation, 'acme', token)).body.code).toBe('TENANT_NOT_FOUND');
      }
    }
    for (const operation of routes.filter(({ path }) => /\{(cluster|operation)\}/.test(path))) {
      const path = urlOf(operation, 'globex')
        .replace(FOREIGN.cluster, 'the-other-cluster')
        .replace(/(?<=\/operations\/)[^:/?]+/, otherOperation);
      const beside = await api.send(operation.method, path, {
        token,
        ...(hasBody(operation) ? { body: bodyOf(operation) } : {}),
      });
      expect([path, beside.status]).toEqual([path, isAllowed(operation) ? 404 : 403]);
    }
  });

  test("the ids and names of another tenant's objects are not found in one's own", async () => {
    const token = await api.token('acme', 'admin');
    for (const operation of inTenant().filter(
      (o) => !isWatch(o) && !o.path.includes('templates:') && o.path !== '/api/v1/tenants/{tenant}/providers',
    )) {
      const answer = await send(operation, 'acme', token);
      const names = operation.parameters.filter((name) => name !== 'tenant');
      if (names.length > 0 && findAccessRow(operation.access)?.reach.admin !== undefined) {
        expect([nameOf(operation), answer.status]).toEqual([nameOf(operation), 404]);
        expect([nameOf(operation), answer.body.detail]).toEqual([nameOf(operation), namedFirst(operation)]);
      }
      const sent = urlOf(operation, 'acme') + (hasBody(operation) ? JSON.stringify(bodyOf(operation)) : '');
      expect([nameOf(operation), leaks(answer, sent)]).toEqual([nameOf(operation), []]);
    }
  });

  test('lists, options and the answer to a sync never name the hidden provider or a foreign object', async () => {
    const token = await api.token('acme', 'admin');
    const sync = await api.send('POST', 'tenants/acme/templates:sync', {
      token,
      body: { template: managedTemplate('own-cluster') },
    });
    expect(sync.status).toBe(202);
    await api.send('POST', 'tenants/acme/providers', { token, body: { name: 'own-metal' } });
    await api.send('POST', 'tenants/acme/webhooks', {
      token,
      body: { ...bodies['createWebhook'], name: 'own-pager' },
    });
    const machine = newId();
    await api.sql.query(
      `INSERT INTO machines (id, tenant_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint) VALUES ($1, $2, '', '', '')`,
      [machine, api.tenantIds.acme],
    );
    await api.send('POST', 'tenants/acme/tokens', { token, body: { name: 'own-metal', role: 'viewer' } });
    await api.send('POST', 'tenants/acme/machine-classes', {
      token,
      body: { name: 'own-metal', selector: { rack: 'a' } },
    });
    const joinToken = newId();
    const binding = newId();
    await api.sql.query(
      `INSERT INTO machine_join_tokens (id, tenant_id, labels, created_by, created_at, expires_at) VALUES ($1, $2, '{}', 'own', now(), now())`,
      [joinToken, api.tenantIds.acme],
    );
    await api.sql.query(
      `INSERT INTO role_bindings (id, tenant_id, issuer, "group", role, created_by, created_at) VALUES ($1, $2, 'corp', 'own', 'viewer', 'own', now())`,
      [binding, api.tenantIds.acme],
    );
    const answers = [sync];
    const isForAdmins = (o: Operation): boolean =>
      o.isPublic || findAccessRow(o.access)?.reach.admin !== undefined;
    const takesCode = ({ path }: Operation): boolean => /(auth\/(login|callback)|\{code\})$/.test(path);
    // kubernetes-audit.spec.ts covers the issuers, which need a cluster with secrets.
    const isIssuer = ({ path }: Operation): boolean => path.includes('issuers/{clusterId}');
    const reads = operations.filter(
      (o) => o.method === 'GET' && !isWatch(o) && !takesCode(o) && !isIssuer(o),
    );
    for (const operation of reads.filter(isForAdmins)) {
      answers.push(
        await api.send(
          'GET',
          operation.path
            .replace('{tenant}', 'acme')
            .replace('{cluster}', 'own-cluster')
            .replace('{machine}', machine)
            .replace('{name}', 'own-metal')
            .replace('{webhook}', 'own-pager')
            .replace('{joinToken}', joinToken)
            .replace('{binding}', binding)
            .replace('{operation}', sync.body.id as string),
          { token },
        ),
      );
    }
    expect(answers.filter(({ status }) => status >= 300).map(({ text }) => text)).toEqual([]);
    expect(answers.flatMap((answer) => leaks(answer, ''))).toEqual([]);
  });

  test("another tenant's join token cannot be revoked through one's own provider", async () => {
    const token = await api.token('acme', 'admin');
    await api.send('POST', 'tenants/acme/providers', { token, body: { name: 'own-rack' } });
    const path = `tenants/acme/providers/own-rack/join-tokens/${foreignIds.at(-2) ?? ''}`;
    expect((await api.send('DELETE', path, { token })).body.code).toBe('JOIN_TOKEN_NOT_FOUND');
  });

  test('the same name in two tenants is two clusters, with opaque endpoints', async () => {
    const tokens = {
      acme: await api.token('acme', 'operator'),
      globex: await api.token('globex', 'operator'),
    };
    for (const tenant of ['acme', 'globex'] as const) {
      expect(
        (
          await api.send('POST', `tenants/${tenant}/templates:sync`, {
            token: tokens[tenant],
            body: { template: managedTemplate('twin') },
          })
        ).body.kind,
      ).toBe('create');
    }
    const a = await api.send('GET', 'tenants/acme/clusters/twin', { token: tokens.acme });
    const b = await api.send('GET', 'tenants/globex/clusters/twin', { token: tokens.globex });
    expect(a.body.id).not.toBe(b.body.id);
    expect(a.body.endpoint).not.toBe(b.body.endpoint);
    expect(a.body.endpoint).not.toMatch(/twin|acme/);
  });
});

/** Bytes but for what differs between any two requests; the tenant is called as the caller called it. */
function withoutRequest({ status, body, headers }: Answered, tenant: string): unknown {
  const { instance: _instance, requestId: _requestId, detail, ...rest } = body as Record<string, unknown>;
  const { 'x-request-id': _id, date: _date, 'content-length': length, ...others } = headers;
  return {
    status,
    rest,
    others,
    detail: String(detail).replace(tenant, 'TENANT'),
    length: Number(length) - tenant.length,
  };
}

async function readOperations(api: TestApi): Promise<Operation[]> {
  const { paths } = (await api.send('GET', 'openapi.json')).body as {
    paths: Record<
      string,
      Record<
        string,
        {
          operationId: string;
          security?: unknown[];
          'x-access'?: Operation['access'];
          parameters: { in: string; name: string }[];
        }
      >
    >;
  };
  return Object.entries(paths).flatMap(([path, item]) =>
    Object.entries(item).map(([method, operation]) => ({
      id: operation.operationId,
      method: method.toUpperCase() as Operation['method'],
      path,
      isPublic: operation.security !== undefined,
      access: operation['x-access'] ?? { resource: '', verb: '' },
      parameters: operation.parameters.filter((p) => p.in === 'path').map((p) => p.name),
    })),
  );
}

/** Creates one object of each kind for tenant globex, and returns their IDs with the operation's first. */
async function fillGlobex(api: TestApi): Promise<string[]> {
  const admin = await api.token('globex', 'admin');
  const sync = await api.send('POST', 'tenants/globex/templates:sync', {
    token: admin,
    body: { template: managedTemplate(FOREIGN.cluster) },
  });
  const cluster = await api.send('GET', `tenants/globex/clusters/${FOREIGN.cluster}`, { token: admin });
  await api.send('POST', 'tenants/globex/providers', { token: admin, body: { name: FOREIGN.provider } });
  const body = {
    name: FOREIGN.machineClass,
    provider: FOREIGN.provider,
    cpus: 1,
    memoryBytes: 2 ** 31,
    diskBytes: 2 ** 34,
  };
  await api.send('POST', 'tenants/globex/machine-classes', { token: admin, body });
  const token = await api.send('POST', 'tenants/globex/tokens', {
    token: admin,
    body: { name: FOREIGN.token, role: 'viewer' },
  });
  const machine = newId();
  const event = newId();
  const { rows } = await api.sql.query<{ id: string }>('SELECT id FROM providers WHERE name = $1', [
    FOREIGN.provider,
  ]);
  await api.sql.query(
    `INSERT INTO machines (id, tenant_id, provider_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint) VALUES ($1, $2, $3, 'ref-1', '10.9.8.7:50000', '10.9.8.7:6443')`,
    [machine, api.tenantIds.globex, rows[0]?.id],
  );
  await api.sql.query(
    `INSERT INTO events (id, tenant_id, cluster_id, type, reason, message) VALUES ($1, $2, $3, 'Normal', 'Test', $4)`,
    [event, api.tenantIds.globex, cluster.body.id, FOREIGN.event],
  );
  await api.sql.query(
    `INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready) VALUES ($1, $2, $3, 'control-planes', $4, 'control-plane', true, 'Running', true)`,
    [machine, api.tenantIds.globex, cluster.body.id, FOREIGN.machine],
  );
  const joinToken = await api.send('POST', `tenants/globex/providers/${FOREIGN.provider}/join-tokens`, {
    token: admin,
    body: {},
  });
  const invitation = await api.send('POST', 'tenants/globex/invitations', {
    token: admin,
    body: { name: FOREIGN.invitation, role: 'viewer' },
  });
  await api.send('POST', 'tenants/globex/webhooks', {
    token: admin,
    body: { ...bodies['createWebhook'], name: FOREIGN.webhook },
  });
  const backup = newId();
  await api.sql.query(
    `INSERT INTO etcd_backups (id, tenant_id, cluster_id, cluster_name, managed, taken_at, reason, snapshot_bytes, stored_bytes, sha256, talos_version, kubernetes_version, verified_at)
     VALUES ($1, $2, $3, $4, false, now(), 'schedule', 544, 200, 'ab', '1.8.2', '1.31.1', now())`,
    [backup, api.tenantIds.globex, cluster.body.id, FOREIGN.cluster],
  );
  return [
    sync.body.id,
    cluster.body.id,
    cluster.body.endpoint,
    token.body.id,
    machine,
    event,
    String(rows[0]?.id),
    invitation.body.id,
    joinToken.body.id,
    backup,
  ] as string[];
}
