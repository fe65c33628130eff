/** What counts as a control plane's usage. The schema's owner is no superuser, as in production. */
import { randomBytes } from 'node:crypto';
import { Client } from 'pg';
import { BUILT_IN_TIERS } from '../../src/domain/sizes/size-tiers';
import { migrate } from '../../src/embedded/database/migrate';
import { readMigrations } from '../../src/embedded/database/migration-files';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { recordUsage } from '../../src/infrastructure/prisma/usage/record-usage';
import { createTestApi, managedTemplate, type TestApi } from '../support/api';

const MIGRATIONS = [
  '20270101150001_usage_of_what_runs',
  '20270101171501_usage_of_changed_resizes',
  '20270105060001_usage_of_undone_resizes',
  '20270108170000_usage_without_triggers',
  '20270110120000_end_of_release_8',
];
const OWNER = `o_${randomBytes(6).toString('hex')}`;
const TEMPLATE = `${OWNER}_template`;
const server = new Client(process.env['TEST_POSTGRES_URL']);
let api: TestApi;
let token: string;
let staff: string;
/** False while the previous release reconciles, which calls no `recordUsage`. */
let isNewWorker = false;

const asOwner = (database: string): string =>
  Object.assign(new URL(process.env['TEST_POSTGRES_URL'] ?? ''), {
    pathname: `/${database}`,
    username: OWNER,
    password: 'owner',
  }).href;

/** What a worker does after each write of a cluster's status. */
const record = async (): Promise<void> => (isNewWorker ? recordUsage(api.app.get(SystemPrisma)) : undefined);

async function sync(name: string, size: string): Promise<void> {
  const template = managedTemplate(name).replace('size: xs', `size: ${size}`);
  expect(
    (await api.send('POST', 'tenants/acme/templates:sync?accept=destroy', { token, body: { template } }))
      .status,
  ).toBeLessThan(300);
}

async function ask(action: 'pause' | 'resume' | 'delete', name: string, as = token): Promise<void> {
  const path = `tenants/acme/clusters/${name}`;
  const body = action === 'pause' ? { reason: 'test' } : {};
  const answer = await (action === 'delete'
    ? api.send('DELETE', path, { token: as })
    : api.send('POST', `${path}:${action}`, { token: as, body }));
  expect(answer.status).toBeLessThan(300);
  await record();
}

/** The status that a worker of this or the previous release writes. */
async function observe(name: string, isSized: boolean, since = new Date()): Promise<void> {
  const sized = {
    type: 'ControlPlaneSized',
    status: isSized ? 'True' : 'False',
    reason: 'AsAsked',
    message: '',
    lastTransitionTime: since,
  };
  await api.sql.query(
    `UPDATE clusters SET observed_generation = generation, conditions = $2, bootstrapped_at = coalesce(bootstrapped_at, now()) WHERE name = $1`,
    [name, JSON.stringify([sized])],
  );
  await record();
}

async function addMachine(name: string, size: string, phase = 'Provisioned'): Promise<void> {
  await api.sql.query(
    `WITH request_set AS (
       INSERT INTO machine_request_sets (id, tenant_id, cluster_id, machine_set_id, provider_id, name, replicas, shape)
       SELECT s.id, p.tenant_id, c.id, s.id, p.id, c.name, 1, $2 FROM clusters c JOIN machine_sets s ON s.cluster_id = c.id, providers p
       WHERE c.name = $1 ON CONFLICT (id) DO UPDATE SET shape = $2 RETURNING *)
     INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec, phase)
     SELECT gen_random_uuid(), tenant_id, cluster_id, id, provider_id, gen_random_uuid(), jsonb_build_object('shape', shape), $3 FROM request_set`,
    [name, BUILT_IN_TIERS.find((tier) => tier.name === size)?.shape, phase],
  );
}

async function create(name: string, size: string): Promise<void> {
  await sync(name, size);
  await addMachine(name, size);
  await observe(name, true);
}

/** A cluster's periods in order. One that still counts ends with "...". */
async function periodsOf(name: string): Promise<string[]> {
  const { rows } = await api.sql.query(
    'SELECT tier, ended_at FROM usage_periods WHERE cluster_name = $1 ORDER BY started_at',
    [name],
  );
  return rows.map(({ tier, ended_at }) => (ended_at === null ? `${tier}...` : tier));
}

const report = async (
  query = '',
): Promise<{ cluster: string; tier: string; hours: number; deleted: boolean }[]> =>
  (await api.send('GET', `tenants/acme/usage${query}`, { token })).body.items;

/** The report of release 0.6.0 for January 2025. */
const FORMER_REPORT = `
  SELECT u.cluster_name AS cluster, u.tier, round(extract(epoch FROM sum(overlap))::numeric / 3600, 4)::float8 AS hours
  FROM usage_periods u LEFT JOIN clusters c ON c.id = u.cluster_id,
    LATERAL (SELECT least(u.ended_at, c.delete_requested_at, now(), '2025-02-01Z') - greatest(u.started_at, '2025-01-01Z') AS overlap) o
  WHERE overlap > interval '0' GROUP BY 1, 2 ORDER BY 1, min(u.started_at)`;
let reportedBefore: unknown[];

/** Leaves clusters as the previous trigger recorded them: created on 1 January 2025, and changed on the 11th. */
async function fillBeforeUpgrade(): Promise<void> {
  for (const name of ['running', 'resized', 'resizing', 'leaving', 'held', 'gone']) {
    await create(`old-${name}`, 'm');
  }
  await api.sql.query(`UPDATE usage_periods SET started_at = '2025-01-01Z'`);
  await ask('pause', 'old-held');
  for (const name of ['old-resized', 'old-resizing']) {
    await sync(name, 'xs');
    await observe(name, name === 'old-resized', new Date('2025-01-10T23:59:59Z'));
  }
  await api.sql.query(`
    UPDATE usage_periods SET ended_at = '2025-01-11Z' WHERE ended_at IS NOT NULL;
    UPDATE usage_periods SET started_at = '2025-01-11Z' WHERE tier = 'xs';
    UPDATE clusters SET delete_requested_at = '2025-01-11Z' WHERE name IN ('old-leaving', 'old-held', 'old-gone');
    DELETE FROM clusters WHERE name = 'old-gone'`);
}

beforeAll(async () => {
  await server.connect();
  await server.query(`CREATE ROLE ${OWNER} LOGIN PASSWORD 'owner'`);
  await server.query(`CREATE DATABASE ${TEMPLATE} OWNER ${OWNER}`);
  const migrations = readMigrations().filter(({ name }) => !MIGRATIONS.includes(name));
  await migrate(asOwner(TEMPLATE), { migrations });
  api = await createTestApi({}, TEMPLATE);
  await api.sql.query(`ALTER DATABASE ${api.sql.database} OWNER TO ${OWNER}`);
  token = await api.token('acme', 'admin');
  staff = await api.token('platform', 'platform-admin');
  await fillBeforeUpgrade();
  reportedBefore = (await api.sql.query(FORMER_REPORT)).rows;
  await migrate(asOwner(api.sql.database ?? ''));
  isNewWorker = true;
  await record();
});
afterAll(async () => {
  await api.close();
  await server.query(`DROP DATABASE ${TEMPLATE}`);
  await server.query(`DROP ROLE ${OWNER}`);
  await server.end();
});

describe('the upgrade', () => {
  test('changes no figure of an earlier month, in this release or the previous one', async () => {
    expect(reportedBefore).toEqual(
      [
        ['gone', 'm', 240],
        ['held', 'm', 240],
        ['leaving', 'm', 240],
        ['resized', 'm', 240],
        ['resized', 'xs', 504],
        ['resizing', 'm', 240],
        ['resizing', 'xs', 504],
        ['running', 'm', 744],
      ].map(([name, tier, hours]) => ({ cluster: `old-${name}`, tier, hours })),
    );
    expect(await report('?from=2025-01-01&to=2025-02-01')).toMatchObject(reportedBefore);
    expect((await api.sql.query(FORMER_REPORT)).rows).toEqual(reportedBefore);
  });

  test.each([
    ['running', ['m...']],
    ['resized', ['m', 'xs...']],
    ['resizing', ['m', 'xs', 'm...']],
    ['leaving', ['m']],
    ['held', ['m', 'm...']],
  ])('leaves a %s cluster with the periods %j', async (name, expected) => {
    expect(await periodsOf(`old-${name}`)).toEqual(expected);
  });
});

describe('what happens while nothing records usage', () => {
  const day = (number: number): string => `2025-03-0${number}T00:00:00Z`;
  const hoursOf = async (name: string): Promise<unknown[]> =>
    (await report('?from=2025-03-01&to=2025-03-09'))
      .filter(({ cluster }) => cluster === name)
      .map(({ tier, hours, deleted }) => [tier, hours, deleted]);
  const store = (table: string, columns: string, name: string): Promise<unknown> =>
    api.sql.query(
      `UPDATE ${table} SET ${columns} WHERE ${table === 'clusters' ? 'id' : 'cluster_id'} = (SELECT id FROM clusters WHERE name = $1)`,
      [name],
    );

  /** Requests the size m on the second day, and reaches it on the third. */
  async function resize(name: string): Promise<void> {
    await sync(name, 'm');
    await store('machine_sets', `former_sizes = jsonb_set(former_sizes, '{0,until}', '"${day(2)}"')`, name);
    await observe(name, true, new Date(day(3)));
  }

  beforeAll(async () => {
    for (const name of ['late-resized', 'late-deleting', 'late-gone', 'late-held']) {
      await create(name, 'xs');
      await store('usage_periods', `started_at = '${day(1)}'`, name);
    }
    await ask('pause', 'late-held');
    await ask('delete', 'late-held');
    isNewWorker = false;
    for (const name of ['late-created', 'late-grown']) {
      await create(name, 'xs');
      await store('clusters', `bootstrapped_at = '${day(1)}'`, name);
    }
    await resize('late-resized');
    await resize('late-grown');
    await ask('resume', 'late-held');
    for (const name of ['late-deleting', 'late-gone', 'late-held']) {
      await ask('delete', name);
      await store('clusters', `delete_requested_at = '${day(4)}'`, name);
      await store('operations', `created_at = '${day(4)}'`, name);
    }
    await api.sql.query(`DELETE FROM clusters WHERE name IN ('late-gone', 'late-held')`);
    isNewWorker = true;
    // Two workers take over at once.
    await Promise.all([record(), record()]);
  });

  test.each([
    ['a creation counts from its bootstrap', 'late-created', [['xs', 192, false]]],
    [
      'a resize counts from when it was reached',
      'late-resized',
      [
        ['xs', 48, false],
        ['m', 144, false],
      ],
    ],
    [
      'a creation and then a resize count at both sizes',
      'late-grown',
      [
        ['xs', 48, false],
        ['m', 144, false],
      ],
    ],
    ['a deletion under way ends the period at its request', 'late-deleting', [['xs', 72, true]]],
    ['a finished deletion ends the period at its request', 'late-gone', [['xs', 72, true]]],
    ["a deletion that the tenant's pause held counts until the resume", 'late-held', [['xs', 192, true]]],
  ])('is made up for: %s', async (_, name, hours) => {
    expect(await hoursOf(name)).toEqual(hours);
  });
});

describe('a resize', () => {
  test('to a smaller size counts once it is reached, however long a pause holds it', async () => {
    await create('shrunk', 'm');
    await sync('shrunk', 'xs');
    // The stored condition is still that of the former size.
    await ask('pause', 'shrunk');
    await addMachine('shrunk', 'xs');
    await observe('shrunk', false);
    await ask('resume', 'shrunk');
    expect(await periodsOf('shrunk')).toEqual(['m...']);
    await observe('shrunk', true);
    expect(await periodsOf('shrunk')).toEqual(['m', 'xs...']);
  });

  test('to a larger size does not count while the provider has no room, even during a pause', async () => {
    await create('waiting', 'xs');
    await sync('waiting', 'l');
    await addMachine('waiting', 'l', 'Pending');
    await ask('pause', 'waiting');
    await observe('waiting', false);
    expect(await periodsOf('waiting')).toEqual(['xs...']);
  });

  test('that the tenant pauses with a larger machine counts at that size, whatever the template says next', async () => {
    await create('grown', 'xs');
    await sync('grown', 'l');
    await addMachine('grown', 'l');
    await observe('grown', false);
    await ask('pause', 'grown', staff);
    await ask('resume', 'grown', staff);
    expect(await periodsOf('grown')).toEqual(['xs...']);
    await ask('pause', 'grown');
    await sync('grown', 'xs');
    await observe('grown', false);
    expect(await periodsOf('grown')).toEqual(['xs', 'l...']);
  });

  test('that the tenant keeps changing counts at the size of its largest machine', async () => {
    await create('switched', 'xs');
    for (const size of ['l', 'xl', 'l']) {
      await sync('switched', size);
      await observe('switched', false);
    }
    expect(await periodsOf('switched')).toEqual(['xs...']);
    await addMachine('switched', 'l');
    await observe('switched', false);
    expect(await periodsOf('switched')).toEqual(['xs', 'l...']);
    await sync('switched', 'xl');
    await addMachine('switched', 'xl');
    await sync('switched', 'l');
    await observe('switched', false);
    expect(await periodsOf('switched')).toEqual(['xs', 'l', 'xl...']);
    await observe('switched', true);
    expect(await periodsOf('switched')).toEqual(['xs', 'l', 'xl', 'l...']);
  });

  test('to more machines of the same shape counts if the tenant changes the size again', async () => {
    await create('tripled', 's');
    await sync('tripled', 'm');
    await addMachine('tripled', 'm');
    await sync('tripled', 'l');
    await observe('tripled', false);
    expect(await periodsOf('tripled')).toEqual(['s', 'm...']);
  });

  test('to a smaller size that the tenant keeps changing counts at the old size', async () => {
    await create('wavering', 'm');
    for (const size of ['s', 'm', 's', 'xs']) {
      await sync('wavering', size);
      await observe('wavering', false);
    }
    expect(await periodsOf('wavering')).toEqual(['m...']);
  });

  test('to fewer machines that was undone does not count during a later repair or pause', async () => {
    await create('undone', 'm');
    await sync('undone', 's');
    await addMachine('undone', 's');
    await sync('undone', 'm');
    await observe('undone', true);
    await observe('undone', false);
    await ask('pause', 'undone');
    expect(await periodsOf('undone')).toEqual(['m...']);
  });

  test('to more machines that was undone counts while those still run', async () => {
    await create('borrowed', 's');
    await sync('borrowed', 'm');
    await addMachine('borrowed', 'm');
    await sync('borrowed', 's');
    await observe('borrowed', false);
    expect(await periodsOf('borrowed')).toEqual(['s', 'm...']);
  });

  test('before the bootstrap counts the machine that runs', async () => {
    await sync('young', 'xl');
    await addMachine('young', 'xl');
    await sync('young', 'xs');
    await observe('young', false);
    expect(await periodsOf('young')).toEqual(['xl...']);
  });
});

describe('a deletion', () => {
  const isDeleted = async (name: string): Promise<boolean | undefined> =>
    (await report('?from=2025-01-01')).find(({ cluster }) => cluster === name)?.deleted;

  test("counts while the tenant's pause holds it", async () => {
    await create('held', 'm');
    await ask('pause', 'held');
    await ask('delete', 'held');
    expect([await periodsOf('held'), await isDeleted('held')]).toEqual([['m...'], false]);
    await ask('resume', 'held');
    expect([await periodsOf('held'), await isDeleted('held')]).toEqual([['m'], true]);
  });

  test('counts again if the tenant pauses it afterwards', async () => {
    await create('late', 'm');
    await ask('delete', 'late');
    expect(await periodsOf('late')).toEqual(['m']);
    await ask('pause', 'late');
    expect(await periodsOf('late')).toEqual(['m', 'm...']);
  });

  test("does not count while an operator's pause holds it", async () => {
    await create('kept', 'm');
    await ask('pause', 'kept', staff);
    await ask('delete', 'kept');
    expect(await periodsOf('kept')).toEqual(['m']);
  });
});

test('a restore, during which etcd is not bootstrapped, counts as one period until a deletion', async () => {
  await create('down', 'm');
  await api.sql.query(`UPDATE clusters SET bootstrapped_at = NULL, conditions = '[]' WHERE name = 'down'`);
  await record();
  expect(await periodsOf('down')).toEqual(['m...']);
  await ask('delete', 'down');
  expect(await periodsOf('down')).toEqual(['m']);
});

test('a cluster that is paused before its bootstrap does not count', async () => {
  await sync('early', 'm');
  await ask('pause', 'early');
  expect(await periodsOf('early')).toEqual([]);
});
