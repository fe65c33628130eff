/** The migration that finds the creators of stored tokens in the audit log. */
import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { Client } from 'pg';
import { v7 } from 'uuid';

const FOLDER = path.resolve(__dirname, '../../prisma/migrations');
const FIRST = '20270107030000_token_creators';
const TENANT = v7();
const JOIN_TOKEN = v7();
const day = (n: number): Date => new Date(Date.UTC(2026, 0, n));

const name = `t_${randomBytes(6).toString('hex')}`;
const server = new URL(process.env['TEST_POSTGRES_URL'] ?? '');
const clientOf = (parts: Partial<URL>): Client =>
  new Client(Object.assign(new URL(server), { pathname: `/${name}`, ...parts }).toString());
const admin = new Client(server.toString());
const owner = clientOf({ username: name, password: 'owner' });
const sql = clientOf({});

beforeAll(async () => {
  await admin.connect();
  await admin.query(`CREATE ROLE ${name} LOGIN PASSWORD 'owner'`);
  await admin.query(`CREATE DATABASE ${name} OWNER ${name}`);
  await Promise.all([owner.connect(), sql.connect()]);
});
afterAll(async () => {
  await Promise.all([owner.end(), sql.end()]);
  await admin.query(`DROP DATABASE ${name} WITH (FORCE)`);
  await admin.query(`DROP ROLE ${name}`);
  await admin.end();
});

async function migrate(isDue: (migration: string) => boolean): Promise<void> {
  const all = readdirSync(FOLDER).filter((entry) => /^\d/.test(entry));
  for (const migration of all.sort().filter(isDue)) {
    await owner.query(readFileSync(path.join(FOLDER, migration, 'migration.sql'), 'utf8'));
  }
}

const store = (token: string, createdAt: Date, rotatedAt?: Date): Promise<unknown> =>
  sql.query(
    `INSERT INTO api_tokens (id, tenant_id, name, role, hash, created_at, rotated_at) VALUES ($1, $2, $3, 'admin', $4, $5, $6)`,
    [v7(), TENANT, token, randomBytes(32), createdAt, rotatedAt],
  );

const audit = (at: Date, entry: string, detail = {}): Promise<unknown> =>
  sql.query(
    `INSERT INTO audit_events (id, tenant_id, seq, at, actor, action, object, outcome, detail, request_id, prev_hash, hash)
     VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, '', '', '')`,
    [v7({ msecs: at.getTime() + 30 }), TENANT, at.getTime(), at, ...entry.split(' '), detail],
  );

test('an owner who is no superuser fills them from behind a long log', async () => {
  await migrate((migration) => migration < FIRST);
  await sql.query(`INSERT INTO tenants (id, name, display_name) VALUES ($1, 'acme', 'Acme')`, [TENANT]);
  await store('seeded', day(1));
  await store('first', day(2));
  await audit(day(2), 'platform:olga token.create token/first allowed');
  await store('invited', day(3));
  await audit(day(3), 'token:invited invitation.accept invitation/1 allowed', {
    name: 'invited',
    method: 'token',
    invitedBy: 'token:first',
  });
  await store('ci', day(4), day(5));
  await audit(day(4), 'user:corp:bob token.create token/ci allowed');
  await audit(new Date(day(4).getTime() + 1), 'token:other token.create token/ci denied');
  await audit(day(5), 'token:invited token.rotate token/ci allowed');
  await sql.query(
    `INSERT INTO provider_join_tokens (id, tenant_id, provider_id, hash, created_at) VALUES ($1, $2, $1, '', $3)`,
    [JOIN_TOKEN, TENANT, day(6)],
  );
  await audit(day(6), 'token:ci join-token.create provider/rack allowed', { id: JOIN_TOKEN });
  await sql.query(
    `SET session_replication_role = replica;
     INSERT INTO audit_events (id, tenant_id, seq, at, actor, action, object, outcome, request_id, prev_hash, hash)
     SELECT ('01a000000000' || lpad(to_hex(n), 20, '0'))::uuid, '${TENANT}', n, now(), '', 'login', '', 'allowed', '', '', ''
     FROM generate_series(1, 100000) n;
     RESET session_replication_role`,
  );
  // A later change of role has overwritten the time of this rotation.
  await store('changed', day(7), day(400));
  await audit(day(380), 'token:ci token.rotate token/changed allowed');
  await audit(day(395), 'token:changed token.rotate token/changed allowed');
  await audit(day(390), 'token:first token.rotate token/changed allowed');

  await migrate((migration) => migration >= FIRST);
  const tokens = await sql.query({
    text: 'SELECT name, created_by, rotated_by, personal FROM api_tokens ORDER BY created_at',
    rowMode: 'array',
  });
  expect(tokens.rows).toEqual([
    ['seeded', null, [], false],
    ['first', 'platform:olga', [], true],
    ['invited', 'token:first', [], true],
    ['ci', 'user:corp:bob', ['token:invited'], false],
    ['changed', null, ['token:first'], false],
  ]);
  expect((await sql.query('SELECT created_by FROM provider_join_tokens')).rows).toEqual([
    { created_by: 'token:ci' },
  ]);
});
