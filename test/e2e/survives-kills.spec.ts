/** Kills processes at random moments. The requested cluster must be created exactly once, and deleted completely. */
import { mkdirSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { Installation, READY_MS, until } from './support/installation';
import { rounds } from './support/rounds';

const TEMPLATE = (name: string, size: string, talosVersion: string): string => `
kind: Cluster
name: ${name}
kubernetes: { version: v1.35.2 }
talos: { version: v${talosVersion} }
---
kind: ControlPlane
managed: { enabled: true, size: ${size} }
`;

interface ClusterBody {
  readonly state: string;
}

let installation: Installation;
beforeAll(async () => {
  installation = await Installation.start();
}, READY_MS);
afterAll(() => installation.remove(), READY_MS);

const sync = (name: string, size = 'm', talosVersion = '1.13.9'): Promise<{ status: number }> =>
  until(`${name} is accepted`, READY_MS, async () => {
    const body = JSON.stringify({ template: TEMPLATE(name, size, talosVersion) });
    const answer = await installation.api('/tenants/demo/templates:sync?accept=minor', {
      method: 'POST',
      body,
    });
    return answer.status < 500 ? answer : undefined;
  });

const ready = (name: string): Promise<true> =>
  until(`${name} is Ready`, READY_MS, async () => {
    const { body } = await installation.api(`/tenants/demo/clusters/${name}`);
    return (body as ClusterBody).state === 'Ready' ? true : undefined;
  });

const gone = (name: string): Promise<true> =>
  until(`${name} is gone`, READY_MS, async () => {
    const { status } = await installation.api(`/tenants/demo/clusters/${name}`);
    return status === 404 ? true : undefined;
  });

interface Facts {
  readonly etcd: { readonly members: { id: string; isLearner: boolean }[] };
}

async function expectOneCluster(name: string, machines: number): Promise<void> {
  const rows = await installation.sql<{ facts: Facts; provider_machine_ref: string }>(
    'SELECT m.facts, m.provider_machine_ref FROM machines m JOIN clusters c ON c.id = m.cluster_id WHERE c.name = $1',
    [name],
  );
  const lists = new Set(
    rows.map((row) =>
      row.facts.etcd.members
        .map((m) => `${m.id}${m.isLearner ? ' learner' : ''}`)
        .sort()
        .join(),
    ),
  );
  const inCloud = (await installation.cloudMachines('platform')).filter((m) => m.ref.startsWith(`${name}-`));
  expect({
    rows: rows.length,
    inCloud: inCloud.length,
    memberLists: lists.size,
    members: [...lists][0]?.split(',').length,
  }).toEqual({
    rows: machines,
    inCloud: machines,
    memberLists: 1,
    members: machines,
  });
}

async function expectNothingLeft(name: string): Promise<void> {
  const [left] = await installation.sql(
    `SELECT (SELECT count(*) FROM clusters WHERE name = $1)::int AS clusters,
            (SELECT count(*) FROM machine_requests WHERE name LIKE $1 || '-%')::int AS requests,
            (SELECT count(*) FROM machines WHERE provider_machine_ref LIKE $1 || '-%')::int AS machines,
            (SELECT count(*) FROM machine_sets s WHERE NOT EXISTS (SELECT FROM clusters c WHERE c.id = s.cluster_id))::int AS sets,
            (SELECT count(*) FROM machine_request_sets s WHERE NOT EXISTS (SELECT FROM clusters c WHERE c.id = s.cluster_id))::int AS request_sets,
            (SELECT count(*) FROM secrets s WHERE cluster_id IS NOT NULL AND NOT EXISTS (SELECT FROM clusters c WHERE c.id = s.cluster_id))::int AS secrets,
            (SELECT count(*) FROM step_journal s WHERE NOT EXISTS (SELECT FROM clusters c WHERE c.id = s.cluster_id))::int AS steps,
            (SELECT count(*) FROM cluster_machines s WHERE NOT EXISTS (SELECT FROM clusters c WHERE c.id = s.cluster_id))::int AS projections,
            (SELECT count(*) FROM config_patches s WHERE NOT EXISTS (SELECT FROM clusters c WHERE c.id = s.cluster_id))::int AS patches`,
    [name],
  );
  const inCloud = (await installation.cloudMachines('platform')).filter((m) => m.ref.startsWith(`${name}-`));
  const nothing = {
    clusters: 0,
    requests: 0,
    machines: 0,
    sets: 0,
    request_sets: 0,
    secrets: 0,
    steps: 0,
    projections: 0,
    patches: 0,
    inCloud: 0,
  };
  expect({ ...left, inCloud: inCloud.length }).toEqual(nothing);
}

/** Seeded, so that a failing run can be repeated: E2E_SEED. */
const seed = Number(process.env['E2E_SEED'] ?? Date.now() % 100_000);
function* randoms(): Generator<number, never> {
  for (let state = seed; ;) {
    state = (state * 1_103_515_245 + 12_345) % 2_147_483_648;
    yield state / 2_147_483_648;
  }
}
const random = randoms();
const pause = (ms: number): Promise<void> => new Promise((wake) => setTimeout(wake, ms));

test(
  `a three-machine cluster is created once despite random server kills (seed ${seed})`,
  async () => {
    await sync('killed');
    for (let kill = 0; kill < rounds(10); kill++) {
      await pause(random.next().value * 1_500);
      await installation.killAndAwaitRestart('server');
    }
    await ready('killed');
    await expectOneCluster('killed', 3);
  },
  5 * READY_MS,
);

test(
  'a Talos upgrade finishes one machine at a time despite random server kills',
  async () => {
    await sync('risen', 'm', '1.12.11');
    await ready('risen');
    await sync('risen', 'm', '1.13.9');
    for (let kill = 0; kill < rounds(5); kill++) {
      await pause(random.next().value * 3_000);
      await installation.killAndAwaitRestart('server');
      const away = await installation.sql(
        `SELECT 1 FROM machines m JOIN clusters c ON c.id = m.cluster_id WHERE c.name = 'risen' AND m.upgrade IS NOT NULL`,
      );
      expect(away.length).toBeLessThanOrEqual(1);
    }
    await until('every machine runs the new Talos', READY_MS, async () => {
      const rows = await installation.sql<{ version: string }>(
        `SELECT m.facts ->> 'talosVersion' AS version FROM machines m JOIN clusters c ON c.id = m.cluster_id WHERE c.name = 'risen'`,
      );
      return rows.every(({ version }) => version === '1.13.9') ? true : undefined;
    });
    await ready('risen');
    await expectOneCluster('risen', 3);
  },
  5 * READY_MS,
);

test(
  'a restarted server takes over its leases without waiting for them to expire',
  async () => {
    await sync('succeeded');
    await until('the server works on it', READY_MS, async () => {
      const rows = await installation.sql(
        `SELECT 1 FROM reconcile_keys k JOIN clusters c ON k.key = 'cluster:' || c.id WHERE c.name = 'succeeded' AND k.owner IS NOT NULL`,
      );
      return rows.length > 0 ? true : undefined;
    });
    // Nobody could wait for this one.
    await installation.sql(
      `UPDATE reconcile_keys SET lease_expires_at = now() + interval '1 hour' WHERE owner IS NOT NULL`,
    );
    await installation.killAndAwaitRestart('server');
    await ready('succeeded');
    await installation.api('/tenants/demo/clusters/succeeded', { method: 'DELETE' });
    await gone('succeeded');
  },
  5 * READY_MS,
);

test(
  'a cluster becomes ready although the database is killed during its creation',
  async () => {
    await sync('forgotten');
    await installation.killAndAwaitRestart('postgres');
    await ready('forgotten');
    await expectOneCluster('forgotten', 3);
  },
  5 * READY_MS,
);

test(
  'the supervisor restarts the server even when it cannot write its PID file',
  async () => {
    const inTheWay = join(installation.dir, 'pids.json.next');
    mkdirSync(inTheWay);
    const before = installation.pidOf('server');
    installation.kill('server');
    const answers = (): Promise<boolean> =>
      installation.api('/tenants/demo/clusters').then(
        ({ status }) => status === 200,
        () => false,
      );
    await until('the server is gone', READY_MS, async () => ((await answers()) ? undefined : true));
    await until('the server was started again', READY_MS, async () => ((await answers()) ? true : undefined));
    rmdirSync(inTheWay);
    await installation.killAndAwaitRestart('agent-demo-lab');
    expect(installation.pidOf('server')).not.toBe(before);
  },
  5 * READY_MS,
);

test(
  'the work of a killed agent is taken over without duplicate machines',
  async () => {
    await sync('orphaned');
    await until('an agent holds a lease', READY_MS, async () => {
      const held = await installation.sql(
        `SELECT 1 FROM machine_requests WHERE name LIKE 'orphaned-%' AND lease_holder IS NOT NULL AND phase IN ('Claimed', 'Provisioning')`,
      );
      return held.length > 0 ? true : undefined;
    });
    installation.kill('agent-platform');
    await ready('orphaned');
    await expectOneCluster('orphaned', 3);
  },
  5 * READY_MS,
);

test(
  'a deletion finishes despite server kills, and the name can be reused',
  async () => {
    const answer = await installation.api('/tenants/demo/clusters/orphaned', { method: 'DELETE' });
    expect(answer.status).toBe(202);
    for (let kill = 0; kill < rounds(3); kill++) {
      await pause(random.next().value * 1_000);
      await installation.killAndAwaitRestart('server');
    }
    await gone('orphaned');
    await expectNothingLeft('orphaned');
    await sync('orphaned', 'xs');
    await ready('orphaned');
  },
  5 * READY_MS,
);

test(
  'a cluster that is deleted during its creation leaves nothing behind',
  async () => {
    await sync('short-lived');
    await until('its machines are being made', READY_MS, async () => {
      const rows = await installation.sql(
        `SELECT 1 FROM machine_requests WHERE name LIKE 'short-lived-%' AND phase <> 'Pending'`,
      );
      return rows.length > 0 ? true : undefined;
    });
    const answer = await installation.api('/tenants/demo/clusters/short-lived', { method: 'DELETE' });
    expect(answer.status).toBe(202);
    await gone('short-lived');
    await expectNothingLeft('short-lived');
  },
  5 * READY_MS,
);

test(
  'a cluster is ready again after Ctrl-C and a restart',
  async () => {
    expect(await installation.stop()).toBe(0);
    await installation.boot();
    await ready('killed');
    await expectOneCluster('killed', 3);
  },
  5 * READY_MS,
);

if (process.env['QUORATE_SOAK'] === '1') {
  test(
    'a start whose server gets no CPU time for over a minute says that it waits, and then succeeds',
    async () => {
      expect(await installation.stop()).toBe(0);
      const outcome = installation.boot().then(() => installation.output, String);
      const server = await until('the server runs', READY_MS, () => installation.pidOf('server'));
      process.kill(server, 'SIGSTOP');
      await pause(65_000);
      process.kill(server, 'SIGCONT');
      expect(await outcome).toMatch(/still waiting for the server.*Quorate is ready/s);
    },
    2 * READY_MS,
  );
}
