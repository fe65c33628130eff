/** Follows every command that `explain` and `stuck` can advise, with the real CLI, in the role that it is meant for. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { EXIT } from '../../src/cli/exit-codes';
import {
  isForViewers,
  OPERATOR_COMMANDS,
  TENANT_COMMANDS,
  withTenant,
} from '../../src/domain/planner/status/advised-commands';
import { newId } from '../../src/platform/ids';
import { FakeTerminal } from '../fakes/terminal';
import { createTestApi, managedTemplate, type TestApi } from '../support/api';

type Side = 'tenant' | 'platform';
type Build = (...names: string[]) => string;

/** The machine that each side acts on. */
const MACHINES = { tenant: 'worker-1', platform: 'cp-1' } as const;
const terminal = new FakeTerminal();
let api: TestApi;
let url: string;
let requests = 0;

beforeAll(async () => {
  api = await createTestApi();
  await api.app.listen(0, '127.0.0.1');
  api.app.getHttpServer().on('request', () => (requests += 1));
  url = await api.app.getUrl();
  const template = managedTemplate('demo');
  writeFileSync(path.join(terminal.cwd, 'FILE'), template);
  await api.send('POST', 'tenants/acme/templates:sync', {
    token: await api.token('acme', 'admin'),
    body: { template },
  });
  await api.sql.query('UPDATE clusters SET bootstrapped_at = now()');
  for (const [name, role] of [
    [MACHINES.platform, 'control-plane'],
    [MACHINES.tenant, 'worker'],
  ]) {
    await api.sql.query(
      `INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready)
       SELECT $1, tenant_id, id, $3, $2, $3, $3 <> 'worker', 'Running', true FROM clusters`,
      [newId(), name, role],
    );
  }
});
afterAll(async () => {
  terminal.remove();
  await api.close();
});

const ARGUMENTS: Readonly<Record<string, readonly string[]>> = {
  resize: ['demo', 's'],
  returnToTalos: ['demo', '1.8.1'],
  restore: ['demo', newId()],
  kernelLog: [newId()],
};

const commandsOf = (side: Side, table: Readonly<Record<string, Build>>): string[] =>
  Object.entries(table).map(([name, build]) =>
    withTenant(build(...(ARGUMENTS[name] ?? ['demo', MACHINES[side]])), 'acme'),
  );
const OF_TENANT = commandsOf('tenant', TENANT_COMMANDS);
const OF_PLATFORM = commandsOf('platform', OPERATOR_COMMANDS);

/** The cluster's state may refuse the command, but not its syntax or the caller's role. */
async function follow(command: string, token: string): Promise<'allowed' | 'denied' | 'invalid'> {
  terminal.env = { ...terminal.env, QUORATE_ENDPOINT: url, QUORATE_TOKEN: token };
  Object.assign(terminal, { stdinIsTty: true, stderrIsTty: true, answers: ['demo'] });
  const earlier = requests;
  const code = await terminal.run(...command.replace('PROVIDER', 'default').split(' ').slice(1));
  if (
    code === EXIT.usage ||
    requests === earlier ||
    /REQUEST_INVALID|ROUTE_NOT_FOUND|INTERNAL|internal CLI error/.test(terminal.stderr)
  ) {
    return 'invalid';
  }
  return code === EXIT.denied ? 'denied' : 'allowed';
}

/** Names a command in a test's title, without its random IDs. */
const titled = (commands: readonly string[]): string[][] =>
  commands.map((command) => [command.replace(/[-\da-f]{36}/, 'ID'), command]);

test.each(titled(OF_TENANT))(
  "a tenant's operator may run %s, and a viewer only if it reads",
  async (_title, command) => {
    const asViewer = await follow(command, await api.token('acme', 'viewer'));
    const asOperator = await follow(command, await api.token('acme', 'operator'));
    expect({ asViewer, asOperator, said: terminal.stderr }).toMatchObject({
      asViewer: isForViewers(command) ? 'allowed' : 'denied',
      asOperator: 'allowed',
    });
  },
);

test.each(titled(OF_PLATFORM))('a platform admin may run %s', async (_title, command) => {
  const outcome = await follow(command, await api.token('platform', 'platform-admin'));
  expect(outcome === 'allowed' ? '' : terminal.stderr).toBe('');
});

test.each([
  ['quorate template sync', 'invalid'],
  [TENANT_COMMANDS.replace('demo', MACHINES.platform), 'denied'],
])('the advice "%s" would be found %s', async (command, outcome) => {
  expect(await follow(command, await api.token('acme', 'operator'))).toBe(outcome);
});

test('no advice spells out a command that is not in the tables', () => {
  const folder = path.join(__dirname, '../../src/domain/planner/status');
  const builders = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => /(?<!\.spec|advised-commands)\.ts$/.test(name))
    .map((name) => ({
      name,
      source: readFileSync(path.join(folder, name), 'utf8').replace(/\/\*\*[^]*?\*\/|\/\/ .*/g, ''),
    }))
    .filter(({ source }) => /StuckObject|Remedy|WayOut/.test(source));
  expect(builders.length).toBeGreaterThan(10);
  expect(builders.filter(({ source }) => /\bquorate [a-z]/.test(source)).map(({ name }) => name)).toEqual([]);
});
