import { FakeApiServer, fakeOperation, type Reply } from '../../../../test/fakes/api-server';
import { CLUSTER, useCli } from '../../../../test/fakes/cli';
import { FakeTerminal } from '../../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

const quota = (clusters: number): object => ({
  serviceAddresses: { used: 0, limit: 4 },
  sizes: [],
  classes: [],
  clusters: { limit: clusters, used: 3 },
  machines: { limit: 50, used: 0 },
  tokens: { limit: 10, used: 1 },
});

test('tenant quota shows limits and usage', async () => {
  server.on('GET tenants/acme/quota', { body: quota(5) });
  expect(await terminal.run('tenant', 'quota')).toBe(0);
  expect(terminal.stdout).toBe(
    'RESOURCE            USED   LIMIT\nclusters            3      5\nmachines            0      50\n' +
      'tokens              1      10\nservice addresses   0      4\n',
  );
});

test.each([
  ['quota', 'tenants/acme/quota', quota(20)],
  ['quota-defaults', 'fleet/quota-defaults', { clusters: 20, sizes: [], classes: [] }],
])('tenant %s sends only the limits that its flags name', async (command, path, body) => {
  server.on(`PATCH ${path}`, { body });
  expect(await terminal.run('tenant', command, '--clusters', '20', '--size', 'm=default,l=unlimited')).toBe(
    0,
  );
  expect(server.asked.map((asked) => asked.body)).toEqual([
    { clusters: 20, sizes: { m: 'default', l: null } },
  ]);
});

test('tenant quota resets an amount, limits the other sizes, and shows a size without a limit', async () => {
  server.on('PATCH tenants/acme/quota', {
    body: { ...quota(5), sizes: [{ name: 'l', used: 1, limit: null }] },
  });
  expect(
    await terminal.run('tenant', 'quota', '--clusters', 'default', '--size', 'xs=2', '--other-sizes', '0'),
  ).toBe(0);
  expect(server.asked.map(({ body }) => body)).toEqual([{ clusters: 'default', sizes: { xs: 2, '*': 0 } }]);
  expect(terminal.stdout).toMatch(/size l +1 +unlimited/);
});

test('tenant create sends the labels and limits, and names the quota of the new tenant', async () => {
  server
    .on('POST tenants', { body: { name: 'new', invitation: {} } })
    .on('GET tenants/new/quota', { body: quota(2) });
  const flags = '--label a=1 --label b=2 --clusters 2 --size xs=2,s=default --other-sizes 0 -o name';
  expect(await terminal.run('tenant', 'create', 'new', ...flags.split(' '))).toBe(0);
  expect(server.asked[0]?.body).toEqual({
    name: 'new',
    labels: { a: '1', b: '2' },
    quota: { clusters: 2, sizes: { xs: 2, '*': 0 } },
  });
  expect(terminal.stderr).toContain(
    'Its quota: clusters: 2, machines: 50, tokens: 10, service addresses: 4\n',
  );
});

test('tenant update sets and removes labels, and prints no control character of a display name', async () => {
  const body = {
    name: 'new',
    displayName: 'Ltd\u202e\u001b[2J',
    labels: { a: '1' },
    createdAt: '2026-06-01T12:00:00Z',
  };
  server.on('PATCH tenants/new', { body });
  expect(await terminal.run('tenant', 'update', 'new', '--display-name', 'Ltd', '--label', 'a=1,b-')).toBe(0);
  expect(server.asked[0]?.body).toEqual({ displayName: 'Ltd', labels: { a: '1', b: null } });
  expect(terminal.stdout).toContain('Ltd');
  expect(['\u202e', '\u001b'].filter((control) => terminal.stdout.includes(control))).toEqual([]);
});

test.each([
  ['member set-role corp:devs viewer', 'role-bindings/b-1', { role: 'viewer' }],
  ['member set-role corp:devs admin --all-clusters', 'role-bindings/b-1', { role: 'admin', clusters: null }],
  ['token set-role ci viewer --cluster a,b', 'tokens/ci', { role: 'viewer', clusters: ['a', 'b'] }],
])('%s patches %s with %j', async (line, path, body) => {
  const found = { id: 'b-1', issuer: 'corp', group: 'devs', name: 'ci', role: 'viewer', clusters: null };
  server
    .on('GET tenants/acme/role-bindings', { body: { items: [found] } })
    .on(`PATCH tenants/acme/${path}`, { body: found });
  expect(await terminal.run(...line.split(' '), '-o', 'json')).toBe(0);
  expect(server.asked.at(-1)).toMatchObject({ method: 'PATCH' });
  expect(server.asked.at(-1)?.body).toEqual(body);
});

test.each([
  ['viewer', 'nothing has changed'],
  ['operator', 'former role have ended'],
])('member set-role %s for a viewer says: %s', async (role, outcome) => {
  const found = { id: 'b-1', issuer: 'corp', group: 'devs', role: 'viewer', clusters: null };
  server
    .on('GET tenants/acme/role-bindings', { body: { items: [found] } })
    .on('PATCH tenants/acme/role-bindings/b-1', { body: { ...found, role } });
  expect(await terminal.run('member', 'set-role', 'corp:devs', role, '-o', 'json')).toBe(0);
  expect(terminal.stderr).toContain(outcome);
});

describe('provider declare-lost', () => {
  const DECLARE = ['provider', 'declare-lost', 'old', '--to', 'new', '--reason', 'fire'];
  const cluster = {
    name: 'acme/shop',
    size: 'm',
    verdict: 'unavailable',
    newestBackupAt: null,
    message: 'not restored',
  };
  const preview = {
    refusal: null,
    summary: 'None is restored.',
    warnings: ['It answers.'],
    room: null,
    clusters: [cluster],
  };

  test('--dry-run lists the clusters, needs no confirmation and declares nothing', async () => {
    server.on('GET fleet/providers/old/preview', { body: preview });
    expect(await terminal.run(...DECLARE, '--dry-run')).toBe(0);
    expect(terminal.stdout).toMatch(
      /acme\/shop +m +Unavailable .*not restored\nNone is restored.\nWarning: It answers.\n$/,
    );
    expect(server.asked.map(({ method }) => method)).toEqual(['GET']);
  });

  test('shows the preview before it asks for the name', async () => {
    server.on('GET fleet/providers/old/preview', { body: preview });
    expect(await terminal.run(...DECLARE, '--machines-are-off')).toBe(2);
    expect(terminal.stderr).toMatch(/acme\/shop[^]*requires confirmation/);
  });

  test('--dry-run fails if the declaration would be refused', async () => {
    server.on('GET fleet/providers/old/preview', {
      body: { ...preview, refusal: { message: 'an alias is left', help: null } },
    });
    expect([await terminal.run(...DECLARE, '--dry-run'), terminal.stderr]).toEqual([
      1,
      'Error: an alias is left\n',
    ]);
  });
});

test('tenant quota rejects an invalid number without calling the server', async () => {
  expect(await terminal.run('tenant', 'quota', '--tokens', 'many')).toBe(2);
  expect(server.asked).toEqual([]);
});

test('release withdraw and restore name the release as the server does', async () => {
  const withdrawn = { reason: 'etcd loses writes', use: '1.13.9' };
  server
    .on('POST releases/1.13.8:withdraw', { body: { version: '1.13.8', withdrawn } })
    .on('POST releases/1.13.8:restore', { body: { version: '1.13.8', withdrawn: null } });
  const why = ['--reason', withdrawn.reason, '--use', withdrawn.use];
  expect(await terminal.run('release', 'withdraw', 'v1.13.8', ...why)).toBe(0);
  expect(server.asked.at(-1)?.body).toEqual(withdrawn);
  expect(terminal.stdout).toContain('no        etcd loses writes   1.13.9');
  expect(await terminal.run('release', 'restore', '1.13.8')).toBe(0);
  expect(terminal.stdout).toContain('yes');
});

test('setting one field of a version policy leaves the others unchanged', async () => {
  const found = {
    scope: 'tenant',
    subject: 'acme',
    version: 3,
    policy: { managedMinimum: '1.13.0', supportGraceDays: 9 },
    effective: { managedMinimum: '1.13.0', supportGraceDays: 9, endOfSupport: 'warn' },
  };
  server
    .on('GET version-policies/tenants/acme', { body: found })
    .on('PUT version-policies/tenants/acme', { body: found });
  expect(await terminal.run('release', 'policy', 'tenant/acme')).toBe(0);
  expect(terminal.stdout).toContain('managedMinimum: 1.13.0  (set here)');
  expect(terminal.stdout).toContain('endOfSupport: warn\n');
  const set = ['--managed-minimum', '', '--only', '1.13.9,1.14.0', '--prereleases', 'refuse'];
  expect(await terminal.run('release', 'policy', 'tenant/acme', ...set)).toBe(0);
  expect(server.asked.at(-1)?.body).toEqual({
    supportGraceDays: 9,
    talosVersions: ['1.13.9', '1.14.0'],
    allowPrereleases: false,
  });
  expect(await terminal.run('release', 'policy', 'acme')).toBe(2);
  expect(terminal.stderr).toContain('tenant/NAME');
  expect(await terminal.run('release', 'policy', 'tenant/acme', '--grace-days', 'sixty')).toBe(2);
  server.on('GET version-policies/installation', { body: { ...found, scope: 'installation', subject: '' } });
  expect(await terminal.run('release', 'policy', '-o', 'name')).toBe(0);
  expect(terminal.stdout).toBe('policy/installation\n');
});

test('fleet shows what clusters wait for and how long, and lists the clusters with a problem', async () => {
  const since = '2026-06-01T11:55:00.000Z';
  const waits = [{ value: 'QuorumLost', count: 2, since }];
  const signals = [{ value: 'inquorate', count: 2, since }];
  const syncs = [{ kind: 'create', succeeded: 9, failed: 1, p50Seconds: 42, p95Seconds: 300 }];
  const clusters = { total: 12, runningTalosVersions: [], verdicts: [{ value: 'Ready', count: 12 }] };
  const row = {
    tenant: 'globex',
    name: 'shop',
    state: 'Degraded',
    verdict: CLUSTER.verdict,
    waitsFor: 'QuorumLost',
    waitsSince: since,
  };
  server.on('GET fleet', { body: { at: since, clusters, waits, signals, syncs } }).on('GET fleet/clusters', {
    body: {
      items: [{ ...row, message: '1 of 3', passedAt: since, signals: ['inquorate'] }],
      nextPageToken: '',
    },
  });
  expect(await terminal.run('fleet', 'status')).toBe(0);
  expect(terminal.stdout).toContain('12 clusters: 12 Ready\nWait reasons\n  QuorumLost: 2, for 5m\n');
  expect(terminal.stdout).toContain('create: p50 42s, p95 5m; 9 succeeded, 1 failed');
  expect(await terminal.run('fleet', 'clusters', '--signal', 'inquorate')).toBe(0);
  expect(server.asked.at(-1)?.path).toBe('fleet/clusters?signal=inquorate&order=waitsSince&pageSize=500');
  expect(terminal.stdout).toContain('globex/shop');
});

test('fleet clusters -o wide shows a halt, both versions, the size and the provider', async () => {
  const row = {
    tenant: 'acme',
    name: 'shop',
    state: 'Ready',
    verdict: CLUSTER.verdict,
    halted: true,
    size: 'xs',
    talosVersion: '1.13.9',
    kubernetesVersion: '1.36.3',
    runningVersions: { talos: ['1.13.9'], kubernetes: ['1.36.3'] },
    signals: [],
    placements: [{ provider: 'rack-1', failureDomain: null }],
  };
  server.on('GET fleet/clusters', { body: { items: [{ ...row, waitsSince: null, passedAt: null }] } });
  expect(await terminal.run('fleet', 'clusters', '-o', 'wide')).toBe(0);
  expect(terminal.stdout).toMatch(/acme\/shop +Ready \(halted\) .* v?1\.13\.9 +v?1\.36\.3 +xs +rack-1/);
});

test('a fleet upgrade is previewed, started and paused', async () => {
  const run = {
    id: 'u-1',
    talosVersion: '1.13.9',
    kubernetesVersion: null,
    state: 'Running',
    reason: 'a hole',
    message: 'stage 1 of 3',
    by: 'token:ann',
    startedAt: '2026-06-01T11:55:00.000Z',
  };
  const line = ['fleet', 'upgrade', 'start', '--talos', 'v1.13.9', '--reason', 'a hole', '--stages', '2,5%'];
  server.on('POST fleet/upgrades', {
    body: { consequences: [{ what: 'at first 2 clusters', destructive: false }] },
  });
  expect(await terminal.run(...line, '--dry-run')).toBe(0);
  expect(terminal.stdout).toContain('at first 2 clusters');
  server.on('POST fleet/upgrades', { status: 201, body: run });
  expect(await terminal.run(...line, '--only', 'acme, globex')).toBe(0);
  expect(server.asked.at(-1)?.body).toEqual({
    talosVersion: 'v1.13.9',
    tenants: ['acme', 'globex'],
    patchOnly: true,
    stages: ['2', '5%'],
    soakSeconds: 3600,
    atOnce: 5,
    stopAfter: 1,
    reason: 'a hole',
  });
  expect(await terminal.run(...line, '--soak', '0s')).toBe(0);
  expect(server.asked.at(-1)?.body).toMatchObject({ soakSeconds: 0 });
  server.on('POST fleet/upgrades/u-1:pause', { body: { ...run, state: 'Paused' } });
  expect(await terminal.run('fleet', 'upgrade', 'pause', 'u-1')).toBe(0);
  expect(terminal.stdout).toContain('Paused');
  expect(await terminal.run('fleet', 'upgrade', 'start', '--reason', 'why')).toBe(2);
  expect(terminal.stderr).toContain('add --talos VERSION');
  // An empty `--only`, as from an unset shell variable, must not select all tenants.
  const asked = server.asked.length;
  expect(await terminal.run(...line, '--only', '')).toBe(2);
  expect(server.asked).toHaveLength(asked);
});

test('a join token is revoked by ID, and its secret is never sent', async () => {
  server.on('DELETE tenants/acme/providers/rack/join-tokens/id-1', { status: 204 });
  expect(await terminal.run('provider', 'revoke-token', 'rack', 'qj_secret', '--tenant', 'acme')).toBe(2);
  expect(await terminal.run('provider', 'revoke-token', 'rack', 'id-1', '--tenant', 'acme')).toBe(0);
  expect(server.asked).toHaveLength(1);
});

const GIB = 2 ** 30;
const M = {
  machines: 3,
  cpus: 2,
  memoryBytes: 4 * GIB,
  diskBytes: 20 * GIB,
  etcdQuotaBytes: 2 * GIB,
  description: 'For production',
};
const SIZES = { body: { items: [{ name: 'm', ...M, version: 4, clusters: 2, outdatedClusters: 0 }] } };

test('size set changes one value, keeps the others, and says that clusters keep their resources', async () => {
  server
    .on('GET sizes', SIZES)
    .on('PUT sizes/m', { body: { name: 'm', ...M, clusters: 2, outdatedClusters: 2 } });
  expect(await terminal.run('size', 'set', 'm', '--memory-gib', '8')).toBe(0);
  expect(server.asked.at(-1)?.body).toEqual({ ...M, memoryBytes: 8 * GIB });
  expect(terminal.stdout).toContain('2 (2 outdated)');
  expect(terminal.stderr).toContain('quorate cluster resize NAME m');
});

test('size set names the flag that a new size lacks', async () => {
  server.on('GET sizes', SIZES);
  expect(await terminal.run('size', 'set', 'wide', '--machines', '3')).toBe(2);
  expect(terminal.stderr).toContain('a new one needs --cpus');
});

test.each([
  [['restart-kubelet', 'shop', 'cp-1'], '/machines/cp-1:restart-kubelet'],
  [['reboot', 'shop', 'cp-1'], '/machines/cp-1:reboot'],
  [['power-cycle', 'shop', 'cp-1'], '/machines/cp-1:power-cycle'],
  [['defragment', 'shop'], ':defragment'],
])('cluster platform %j --dry-run prints the consequences from %s', async (words, path) => {
  server.on(`POST tenants/acme/clusters/shop${path}`, {
    body: { consequences: [{ what: 'it pauses', destructive: true }] },
  });
  expect(await terminal.run('cluster', 'platform', ...words, '--reason', 'slow', '--dry-run')).toBe(0);
  expect(terminal.stdout).toContain('it pauses');
});

describe('ways out of an outage', () => {
  const SHOP = 'tenants/acme/clusters/shop';
  const RISK = { consequences: [{ what: 'the API may be down', destructive: true }] };
  const started = { status: 202, body: fakeOperation({ kind: 'repair' }) };
  const sent = (): unknown[] =>
    server.asked
      .filter(({ method, path }) => method === 'POST' && !path.includes('dryRun'))
      .map(({ body }) => body);
  const previews = (path: string, preview: Reply): unknown =>
    server.on(`POST ${SHOP}${path}`, (asked) => (asked.path.includes('dryRun') ? preview : started));
  const run = (words: string): Promise<number> =>
    terminal.run('cluster', ...words.split(' '), '--reason', 'hung');
  const blocked = (reason: string, overridable = false): Reply => ({
    body: { consequences: [], blocked: { reason, message: 'etcd needs it', overridable } },
  });

  test.each([
    ['platform power-cycle shop cp-1', '/machines/cp-1:power-cycle'],
    ['platform reboot shop cp-1', '/machines/cp-1:reboot'],
    ['machine replace shop cp-1', '/machines/cp-1:remediate'],
    ['platform defragment shop', ':defragment'],
  ])('%s fails at once, and requests nothing, if it is known to be blocked', async (words, path) => {
    previews(path, blocked('QuorumAtRisk'));
    expect([await run(words), sent()]).toEqual([8, []]);
    expect(terminal.stderr).toContain('etcd needs it');
    expect([await run(`${words} --dry-run`), sent()]).toEqual([8, []]);
  });

  test.each<[string, string, Reply]>([
    ['platform reboot', 'reboot', { status: 409, body: { code: 'ACTION_PENDING' } }],
    ['platform reboot', 'reboot', blocked('MembershipUnknown')],
    ['machine replace', 'remediate', blocked('Paused')],
  ])('%s is still sent if it repeats a request or would only wait: %#', async (words, verb, preview) => {
    previews(`/machines/cp-1:${verb}`, preview);
    expect([await run(`${words} shop cp-1`), sent()]).toEqual([0, [{ reason: 'hung' }]]);
  });

  test('a power cycle that can be overridden names the flag', async () => {
    previews('/machines/cp-1:power-cycle', blocked('QuorumAtRisk', true));
    await run('platform power-cycle shop cp-1');
    expect(terminal.stderr).toContain('repeat the command with --override');
  });

  test("an override shows the risk, and is sent only with the cluster's name", async () => {
    previews('/machines/cp-1:power-cycle', { body: RISK });
    const words = 'platform power-cycle shop cp-1 --override';
    expect([await run(words), await run(`${words} --confirm cp-1`), sent()]).toEqual([2, 2, []]);
    expect([await run(`${words} --confirm shop`), sent()]).toEqual([
      0,
      [{ reason: 'hung', override: 'shop' }],
    ]);
    expect(terminal.stderr).toContain('the API may be down');
  });

  test('a restore shows what is lost, and sends the newest backup after a confirmation', async () => {
    server.on(`GET ${SHOP}/control-plane`, { body: { cluster: { backup: { newestId: 'b1' } } } });
    previews(':restore', { body: RISK });
    expect([await run('platform restore shop'), sent()]).toEqual([2, []]);
    expect(terminal.stderr).toContain('the API may be down');
    expect([await run('platform restore shop --confirm shop'), sent()]).toEqual([
      0,
      [{ backup: 'b1', reason: 'hung' }],
    ]);
  });

  test('a restore with --allow-unprotected sends the waiver', async () => {
    server.on(`GET ${SHOP}/control-plane`, { body: { cluster: { backup: { newestId: 'b1' } } } });
    previews(':restore', { body: RISK });
    await run('platform restore shop --confirm shop --allow-unprotected');
    expect(sent()).toEqual([{ backup: 'b1', reason: 'hung', allowUnprotected: true }]);
  });
});

test('platform standby set sends only the given flags, and shows the pools and held standbys', async () => {
  const pool = {
    size: 'xs',
    provider: 'default',
    count: 2,
    ready: 1,
    building: 1,
    hits: 7,
    misses: 3,
    problem: null,
    talos: { version: '1.13.9', chosen: null },
    kubernetes: { version: '1.34.3', chosen: '1.34' },
    idle: { machines: 2, cpus: 2, memoryBytes: 2 ** 32, diskBytes: 0 },
  };
  server.on('POST standby-pools:set', { body: { items: [pool], retiring: 0, held: 4 } });
  const flags = ['--size', 'xs', '--count', '2', '--kubernetes', '1.34'];
  expect(await terminal.run('platform', 'standby', 'set', ...flags)).toBe(0);
  expect(server.asked.at(-1)?.body).toEqual({ size: 'xs', count: 2, kubernetesVersion: '1.34' });
  expect(terminal.stdout).toMatch(
    /1.13.9 \(follows default\) +1.34.3 \(follows 1.34\) +1\/2 +1 +7 +3 +2 +4 GiB\n$/,
  );
  expect(terminal.stderr).toContain('on hold after a restore: 4.');
});

test('platform standby set --count 0 removes the pool, and an empty count is refused', async () => {
  server.on('POST standby-pools:set', { body: { items: [], retiring: 1, held: 0 } });
  expect(await terminal.run('platform', 'standby', 'set', '--size', 'xs', '--count', '0')).toBe(0);
  expect(server.asked.at(-1)?.body).toEqual({ size: 'xs', count: 0 });
  expect(await terminal.run('platform', 'standby', 'set', '--size', 'xs', '--count', '')).toBe(2);
});

test('fleet status shows running versions beside wanted ones, and fleet clusters filters by the running', async () => {
  const one = (value: string): object[] => [{ value, count: 1 }];
  const clusters = {
    total: 1,
    verdicts: one('available'),
    kubernetesVersions: [],
    runningKubernetesVersions: [],
    talosVersions: one('1.8.4'),
    runningTalosVersions: one('1.8.1'),
  };
  server
    .on('GET fleet', { body: { clusters, waits: [], signals: [], syncs: [] } })
    .on('GET fleet/clusters', { body: { items: [] } });
  await terminal.run('fleet', 'status');
  expect(terminal.stdout).toContain('Talos: running 1.8.1 (1); wanted 1.8.4 (1)');
  await terminal.run('fleet', 'clusters', '--talos', '1.8.1', '--signal', 'quorum-lost');
  expect(server.asked.at(-1)?.path).toMatch(/signal=inquorate.*runningTalosVersion=1.8.1/);
});

test.each([
  ['--talos', '/query/runningTalosVersion'],
  ['--kubernetes', '/query/runningKubernetesVersion'],
  ['--health', '/query/verdict/0'],
  ['--state', '/query/state/0'],
  ['--selector', '/query/labelSelector'],
])('fleet clusters names %s if the server refuses %s', async (flag, path) => {
  const errors = [{ path, code: 'FIELD_INVALID', reason: 'must be another', remedy: '' }];
  server.on('GET fleet/clusters', {
    status: 422,
    body: { code: 'REQUEST_INVALID', title: 'Invalid', errors },
  });
  expect(await terminal.run('fleet', 'clusters', flag, 'banana')).toBe(1);
  expect(terminal.stderr).toContain(`${flag}: must be another`);
});
