/** A database that goes back in time under a running API and worker, and the two ways to recover. */
import { readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { managedTemplate } from '../support/api';
import { doctor } from '../support/doctor';
import { FailingDatabase, until } from '../support/failing-database';
import { platformAdmin } from '../support/platform-admin';

jest.setTimeout(180_000);

let site: FailingDatabase;
beforeEach(async () => {
  site = await FailingDatabase.create();
});
afterEach(() => site.remove());

/** A successful call of acme's admin. It is repeated while the API reconnects. */
async function change(method: 'POST' | 'PUT' | 'PATCH' | 'DELETE', url: string, body?: object) {
  const answer = await until(`${url} is answered`, async () => {
    const one = await site.call(site.tokens.acme, method, `tenants/acme/${url}`, body);
    return one.body?.code !== 'UNAVAILABLE' && one.status !== 500 && one;
  });
  expect([url, answer.status < 300 ? 'ok' : answer.text]).toEqual([url, 'ok']);
  return answer.body;
}
const newToken = async (name: string): Promise<string> =>
  (await change('POST', 'tokens', { name, role: 'viewer' })).token;
const create = (name: string) => change('POST', 'templates:sync', { template: managedTemplate(name) });
const statusOf = async (token: string): Promise<number> =>
  (await site.call(token, 'GET', 'tenants/acme/clusters')).status;
const clusters = () => site.select('SELECT name FROM clusters ORDER BY 1');
const held = () => site.select('SELECT name FROM clusters WHERE recovery IS NOT NULL ORDER BY 1');
const codeIn = (output: string): string => /--confirm (\w{8})/.exec(output)?.[1] ?? 'none';
const noticed = () => until('the loss is noticed', async () => (await site.gauge('database_outdated')) === 1);

/** The replica misses a revocation and a new cluster. A second token is revoked after its promotion. */
async function loseChanges() {
  await site.start();
  const tokens = { lost: await newToken('lost'), later: await newToken('later') };
  await create('old');
  await site.journaled();
  const replica = await site.copy();
  await change('DELETE', 'tokens/lost');
  await create('new');
  await site.journaled();
  await site.failOverTo(replica);
  await noticed();
  await change('DELETE', 'tokens/later');
  return { tokens, primary: replica };
}

test('a failover that loses commits holds everything and says why, and a restore in place keeps both revocations', async () => {
  const { tokens } = await loseChanges();
  expect([await clusters(), await held()]).toEqual([['old'], ['old']]);
  expect([await statusOf(tokens.lost), await statusOf(site.tokens.acme)]).toEqual([401, 200]);
  const refused = [
    await site.call(site.tokens.acme, 'POST', 'tenants/acme/templates:sync', {
      template: managedTemplate('x'),
    }),
    await site.call(site.tokens.platform, 'POST', 'tenants', { name: 'initech' }),
  ];
  expect(refused).toMatchObject(Array(2).fill({ status: 503, body: { code: 'DATABASE_OUTDATED' } }));
  expect((await site.call(site.tokens.acme, 'GET', 'freeze')).body).toMatchObject({
    frozen: false,
    databaseLoss: { since: expect.any(String), until: expect.any(String) },
  });
  expect(site.errors).toContainEqual(expect.stringMatching(/has lost changes.*platform restore/));
  expect(await doctor(site.envOf())).toMatch(/FAIL {2}journal: Quorate's database has lost changes/);
  expect(await site.admin('release', '--reason', 'early')).toMatch(/^failed: .*lost changes/);

  const preview = await site.admin('restore');
  expect(preview).toMatch(/^Skipped backup[^]*token\.\w+ {2}token\/later[^]*failed: nothing was discarded/);
  expect(preview).not.toContain('token/lost');
  expect(await site.admin('restore', '--confirm', codeIn(preview))).toMatch(/failed: Quorate processes/);
  await site.stop();
  expect(await site.admin('restore', '--confirm', '00000000')).toMatch(/not that of this preview/);
  expect(await site.admin('restore', '--confirm', codeIn(preview))).toMatch(
    /Saved the current database as backup[^]*Restored \d+ rows[^]*Start Quorate/,
  );
  expect(await site.admin('restore')).toMatch(/failed: the database already has tenants/);

  await site.start();
  await site.checked();
  expect(await held()).toEqual(['new', 'old']);
  expect([await statusOf(tokens.lost), await statusOf(tokens.later)]).toEqual([401, 401]);
  await create('after');
  expect(await doctor(site.envOf())).not.toContain('journal');
  expect(await site.admin('backups')).toContain('(of a database that had lost changes)');
});

test('a restore into an empty database skips the outdated backup, and keeps the revocations of the hold', async () => {
  await loseChanges();
  await site.journaled();
  const empty = await site.empty();
  const restore = async (...args: string[]) =>
    (await platformAdmin(site.envOf(empty), 'restore', ...args)).join('\n');
  const preview = await restore();
  expect(await site.select('SELECT name FROM tenants', empty)).toEqual([]);
  expect(await restore('--confirm', codeIn(preview))).toContain('Start Quorate');
  expect(await site.select('SELECT name FROM clusters ORDER BY 1', empty)).toEqual(['new', 'old']);
  const revoked = 'SELECT name FROM api_tokens WHERE revoked_at IS NOT NULL ORDER BY 1';
  expect(await site.select(revoked, empty)).toEqual(['later', 'lost']);
});

test('an accepted loss names the lost cluster, keeps both revocations, and outdates the former primary', async () => {
  const { tokens, primary } = await loseChanges();
  const preview = await site.admin('accept-loss');
  expect(preview).toMatch(
    /cluster acme\/new, with its certificates and keys[^]*failed: nothing was discarded/,
  );
  expect(preview).not.toMatch(/acme\/old|token\/later/);
  const accept = ['accept-loss', '--confirm', codeIn(preview)];
  expect(await site.admin(...accept)).toMatch(/failed: give a reason/);
  expect(await site.admin(...accept, '--reason', 'only a test cluster')).toContain('Accepted the loss');
  expect(await site.admin(...accept, '--reason', 'again')).toBe('The database has no loss to accept.');

  await create('after');
  expect([await clusters(), await held()]).toEqual([['after', 'old'], ['old']]);
  expect([await statusOf(tokens.lost), await statusOf(tokens.later)]).toEqual([401, 401]);
  expect(
    await site.select(`SELECT detail ->> 'reason' FROM audit_events WHERE action = 'platform.accept-loss'`),
  ).toEqual(['only a test cluster']);
  await site.journaled();
  const empty = await site.empty();
  await platformAdmin(site.envOf(empty), 'restore');
  expect(await site.select('SELECT name FROM clusters ORDER BY 1', empty)).toEqual(['after', 'old']);

  await site.failOverTo(primary);
  await noticed();
  expect(await statusOf(tokens.later)).toBe(401);
});

test('the former primary returns during the hold: nothing is held, and a revocation of the hold stays', async () => {
  const { tokens, primary } = await loseChanges();
  await site.journaled();
  await site.stop();
  await site.failOverTo(primary);
  await site.start();
  await until('the revocation is repeated', async () => (await statusOf(tokens.later)) === 401);
  expect([await clusters(), await held()]).toEqual([['new', 'old'], []]);
});

test('a copy from the hold is put back after the restore: a second restore keeps what was done since the first', async () => {
  await loseChanges();
  await site.journaled();
  await site.stop();
  const copy = await site.copy();
  const restore = async () => site.admin('restore', '--confirm', codeIn(await site.admin('restore')));
  await restore();
  await site.start();
  await create('after');
  await site.journaled();
  await site.stop();
  await site.failOverTo(copy);
  expect(await site.admin('accept-loss')).toMatch(/cluster acme\/after[^]*cluster acme\/new/);
  expect(await restore()).toContain('Start Quorate');
  expect(await clusters()).toEqual(['after', 'new', 'old']);
});

test('a copy that is put back while Quorate is stopped refuses every lost revocation, even before a worker starts', async () => {
  await site.start();
  const former = { rotated: await newToken('rotated'), reissued: await newToken('reissued') };
  await change('POST', 'tokens', { name: 'demoted', role: 'operator' });
  await change('POST', 'providers', { name: 'lab' });
  const joinToken = await change('POST', 'providers/lab/join-tokens', {});
  const [acme] = await site.select(`SELECT id FROM tenants WHERE name = 'acme'`);
  await site.select(`
    INSERT INTO role_bindings (id, tenant_id, issuer, "group", role, created_by, created_at)
    SELECT gen_random_uuid(), '${String(acme)}', 'i', g, 'operator', 'test', now() FROM unnest('{kept,early,late}'::text[]) g`);
  await site.select(`
    INSERT INTO provider_agents (id, tenant_id, provider_id, name, software_version)
    SELECT id, tenant_id, id, 'stolen', '1' FROM providers WHERE name = 'lab'`);
  await site.journaled();
  const copy = await site.copy();
  const unbind = async (group: string) =>
    change(
      'DELETE',
      `role-bindings/${String(await site.select(`SELECT id FROM role_bindings WHERE "group" = '${group}'`))}`,
    );
  // Only a backup shows the first deletion, and only the journal the second.
  await unbind('early');
  await site.admin('backup');
  await unbind('late');
  const kept = await site.select(`SELECT id FROM role_bindings WHERE "group" = 'kept'`);
  await change('PATCH', `role-bindings/${String(kept)}`, { role: 'viewer' });
  await site.select(`INSERT INTO people (id, issuer, sub, name) VALUES (gen_random_uuid(), 'i', '1', 'ann')`);
  await site.select(`UPDATE role_bindings SET subject = 'i:ann' WHERE "group" = 'kept'`);
  await change('PATCH', 'tokens/demoted', { role: 'viewer' });
  const current = {
    rotated: (await change('POST', 'tokens/rotated:rotate', { keepFormerSeconds: 0 })).token,
    reissued: (await change('POST', 'tokens/reissued:reissue', { role: 'operator' })).token,
  };
  await change('DELETE', `providers/lab/join-tokens/${joinToken.id}`);
  await change('DELETE', 'providers/lab/agents/stolen');
  await site.call(site.tokens.platform, 'POST', 'tenants/globex:suspend', { reason: 'unpaid' });
  await site.journaled();
  await site.stop();
  await site.failOverTo(copy);

  await site.startApi();
  expect((await site.call(former.rotated, 'GET', 'tenants/acme/clusters')).body.code).toBe(
    'DATABASE_OUTDATED',
  );
  expect(await doctor(site.envOf())).toContain('FAIL  journal');
  await site.startWorker();
  await noticed();
  const statuses = [former.rotated, former.reissued, current.rotated, current.reissued].map(statusOf);
  expect(await Promise.all(statuses)).toEqual([401, 401, 200, 200]);
  expect(
    await site.select(`
      SELECT "group" FROM role_bindings UNION ALL SELECT name FROM provider_agents WHERE revoked_at IS NULL
      UNION ALL SELECT 'join token' FROM provider_join_tokens WHERE revoked_at IS NULL
      UNION ALL SELECT name FROM tenants WHERE suspension IS NOT NULL`),
  ).toEqual(['kept', 'globex']);
  expect(
    await site.select(
      `SELECT role FROM role_bindings UNION ALL SELECT role FROM api_tokens WHERE name = 'demoted'`,
    ),
  ).toEqual(['viewer', 'viewer']);
  expect(await site.select('SELECT name FROM people UNION ALL SELECT subject FROM role_bindings')).toEqual([
    'ann',
    'i:ann',
  ]);
});

test('a replica that has every change but missed the confirmations of their records holds nothing', async () => {
  await site.start();
  await create('old');
  await site.journaled();
  await site.stop();
  await site.startApi();
  await newToken('pending');
  const replica = await site.copy();
  // Each start writes a record.
  for (const _ of [1, 2]) {
    const [last] = await site.select('SELECT last_number FROM journal_state');
    await site.startWorker();
    await until(
      'a record',
      async () => (await site.select('SELECT last_number FROM journal_state'))[0] !== last,
    );
    await site.stop();
  }
  const timeline = await site.select('SELECT timeline FROM journal_state');
  await site.failOverTo(replica);
  await site.start();
  await site.checked();
  await create('after');
  await site.journaled();
  expect([await held(), await site.select('SELECT timeline FROM journal_state')]).toEqual([[], timeline]);
  const empty = await site.empty();
  expect((await platformAdmin(site.envOf(empty), 'restore')).join('\n')).not.toMatch(/failed|Warning/);
  expect(await site.select('SELECT name FROM clusters ORDER BY 1', empty)).toEqual(['after', 'old']);
});

test('with the store unreachable, work continues and an alert fires, and the loss is found when the store returns', async () => {
  await site.start();
  const token = await newToken('lost');
  await site.journaled();
  const replica = await site.copy();
  await change('DELETE', 'tokens/lost');
  await site.journaled();
  const backups = readdirSync(`${site.store}/platform`);
  renameSync(site.store, `${site.store}.away`);
  writeFileSync(site.store, '');
  await site.failOverTo(replica);
  await site.checked();
  await create('meanwhile');
  await until('a step has run', async () => (await site.select('SELECT 1 FROM step_journal')).length > 0);
  expect([await site.gauge('database_unchecked'), await site.gauge('database_outdated')]).toEqual([1, 0]);
  expect(await doctor(site.envOf())).toMatch(/FAIL {2}journal: Since .* not been able to read the journal/);

  rmSync(site.store);
  renameSync(`${site.store}.away`, site.store);
  await noticed();
  expect([await statusOf(token), await site.gauge('database_unchecked')]).toEqual([401, 0]);
  expect(readdirSync(`${site.store}/platform`)).toEqual(expect.arrayContaining(backups));
  expect(await site.admin('restore')).toContain('cluster acme/meanwhile, with its certificates and keys');
});
