/** Each way to end access, against real Kubernetes servers behind two gateway replicas, with real kubectl and Helm. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { EventStream } from '../support/event-stream';
import { freePort } from '../support/free-port';
import { recipe } from '../support/leak-recipes';
import { getLoginCode, startCorp, type TestIssuer } from '../support/oidc-browser';
import { READY_MS, until, type Installation } from './support/installation';
import { shell, startRealInstallation, STEP_MS } from './support/real-installation';
import { startGateway } from './support/start-gateway';

jest.setTimeout(STEP_MS);

const PEOPLE = ['removed', 'demoted', 'leaver', 'late', 'offboarded', 'mover', 'contractor'];
const UNAUTHORIZED = /You must be logged in|Unauthorized/;

let issuer: TestIssuer;
let installation: Installation;
let secondGateway: ChildProcess;
let secondPort: number;
const children: ChildProcess[] = [];
/** For each kind of revocation, the time until its last connection had closed. */
const delays = new Map<string, number>();

const sh = (script: string, files?: Record<string, string>): Promise<string> =>
  shell(installation, script, files);
const as = (token: string): string =>
  `QUORATE_ENDPOINT=${installation.quickstart.url} QUORATE_TOKEN=${token}`;
const asOperator = (command: string): Promise<string> =>
  sh(`${as(installation.quickstart.operatorToken)} quorate ${command}`);

beforeAll(async () => {
  installation = await startRealInstallation(async (port) => {
    const groups = Object.fromEntries(PEOPLE.map((name) => [name, [name]]));
    const corp = await startCorp(`http://127.0.0.1:${port}`, groups);
    issuer = corp;
    return corp.env;
  });
  secondPort = await freePort();
  secondGateway = await startGateway(installation, secondPort);
  await sh('quorate cluster create shop --recommended --wait; quorate cluster kubeconfig shop --merge');
  await until('the role bindings exist', READY_MS, async () =>
    (await sh('rm -rf .cache/quorate; kubectl auth whoami')).includes('quorate:admins'),
  );
});

afterAll(async () => {
  [...children, secondGateway].forEach((child) => child.kill());
  issuer.stop();
  await installation.remove();
  const lines = [...delays].map(([kind, ms]) => `  ${kind}: ${ms.toFixed(0)} ms\n`);
  process.stderr.write(`Longest delay: ${Math.max(...delays.values()).toFixed(0)} ms\n${lines.join('')}`);
});

const newToken = (name: string): Promise<string> => sh(`quorate token create ${name} --role admin`);

/** Gives the person's group a role, and returns the token of a login. */
async function logIn(name: string, terms = '--role admin'): Promise<string> {
  await sh(`quorate member add corp:${name} ${terms}`);
  const login = await getLoginCode(installation.quickstart.url, name);
  const { body } = await installation.api('/auth/token', {
    method: 'POST',
    body: JSON.stringify(login),
  });
  return (body as { token: string }).token;
}

/** Writes a kubeconfig with a certificate for each gateway, and returns their names. */
async function fetchKubeconfigs(name: string, token: string): Promise<string[]> {
  await sh(`${as(token)} quorate cluster kubeconfig shop --ttl 24h --file ${name}-1
    sed -E 's|(server: https://[^:]+):[0-9]+|\\1:${secondPort}|' ${name}-1 > ${name}-2`);
  return [`${name}-1`, `${name}-2`];
}

/** Returns once kubectl's watch is open. */
async function watch(kubeconfig: string): Promise<ChildProcess> {
  const cwd = join(installation.dir, 'home');
  const child = spawn('kubectl', ['--kubeconfig', kubeconfig, 'get', 'configmaps', '--watch'], {
    cwd,
    env: { PATH: process.env['PATH'], HOME: cwd },
  });
  children.push(child);
  await Promise.race([once(child.stdout, 'data'), once(child, 'exit')]);
  expect(child.exitCode).toBeNull();
  return child;
}

async function watchInConsole(token: string): Promise<() => Promise<unknown>> {
  const stream = new EventStream(`${installation.quickstart.url}/api/v1/tenants/demo/watch?kinds=Cluster`);
  expect((await stream.open(token)).status).toBe(200);
  return () => stream.until(({ event }) => event === 'ERROR');
}

const expire = (condition: string): Promise<unknown> =>
  installation.sql(`UPDATE api_tokens SET expires_at = now() WHERE ${condition}`);

type Kind = [kind: string, name: string, enter: typeof logIn, end: (token: string) => Promise<unknown>];

const KINDS: Kind[] = [
  [
    "a token's revocation",
    'revoked',
    newToken,
    () => sh(recipe('Certificate kubeconfig', { NAME: 'revoked' })),
  ],
  ["a token's demotion", 'lowered', newToken, () => sh('quorate token set-role lowered viewer')],
  ["a token's rotation", 'rotated', newToken, () => sh('quorate token rotate rotated')],
  ["a token's expiry", 'expired', newToken, () => expire("name = 'expired'")],
  ["a member's removal", 'removed', logIn, () => sh('quorate member remove corp:removed')],
  ["a member's demotion", 'demoted', logIn, () => sh('quorate member set-role corp:demoted viewer')],
  ["a login's expiry", 'late', logIn, () => expire("subject = 'corp:late@example.com'")],
  [
    'a logout',
    'leaver',
    logIn,
    (token) =>
      sh(`export XDG_CONFIG_HOME=$PWD/leaver
          echo ${token} | quorate login ${installation.quickstart.url} --token-stdin
          quorate logout`),
  ],
  ['access revoke', 'offboarded', logIn, () => sh('quorate access revoke offboarded@example.com --yes')],
];

let bystanders: ChildProcess[];

test('kubectl and Helm work through both gateways, under the name and groups of the user', async () => {
  const kubeconfigs = await fetchKubeconfigs('bystander', await newToken('bystander'));
  await sh('helm create web');
  for (const kubeconfig of kubeconfigs) {
    const whoami = await sh(
      `kubectl --kubeconfig ${kubeconfig} auth whoami -o 'jsonpath={..username} {..groups}'`,
    );
    expect(whoami).toBe('token:bystander ["quorate:admins","system:authenticated"]');
    expect(await sh(`helm --kubeconfig ${kubeconfig} install ${kubeconfig} ./web`)).toContain(
      'STATUS: deployed',
    );
  }
  bystanders = await Promise.all(kubeconfigs.map(watch));
});

test("the API server itself refuses a user's certificate, and accepts that of break-glass", async () => {
  const [machine] = await installation.cloudMachines('platform');
  const direct = (kubeconfig: string): Promise<string> =>
    sh(`kubectl --kubeconfig ${kubeconfig} --server https://${machine!.kubernetesEndpoint} --insecure-skip-tls-verify \\
          get --raw /api/v1/namespaces/default`);
  await sh('quorate cluster kubeconfig shop --break-glass --file glass');
  expect(await direct('glass')).toContain('"name":"default"');
  await expect(direct('bystander-1')).rejects.toThrow(UNAUTHORIZED);
});

test.each(KINDS)('%s refuses the next request, and ends open watches', async (kind, name, enter, end) => {
  const token = await enter(name);
  const kubeconfigs = await fetchKubeconfigs(name, token);
  const watches = await Promise.all(kubeconfigs.map(watch));
  const endOfConsole = await watchInConsole(token);
  expect(watches.map(({ exitCode }) => exitCode)).toEqual([null, null]);
  const ends = Promise.all([...watches.map((child) => once(child, 'exit')), endOfConsole()]).then(() =>
    performance.now(),
  );

  await end(token);
  const revokedAt = performance.now();

  for (const kubeconfig of kubeconfigs) {
    await expect(sh(`kubectl --kubeconfig ${kubeconfig} get --raw /api`)).rejects.toThrow(UNAUTHORIZED);
  }
  delays.set(kind, Math.max(0, (await ends) - revokedAt));
  expect(bystanders.map(({ exitCode }) => exitCode)).toEqual([null, null]);
});

test.each([
  ['token', newToken, 'token set-role mover'],
  ['login', logIn, 'member set-role corp:mover'],
])(
  'with the credential plugin, a promoted or demoted %s goes on with its new role',
  async (kind, enter, setRole) => {
    const token = await enter('mover');
    const asMover = (command: string): Promise<string> =>
      sh(`export ${as(token)} KUBECONFIG=mover-${kind}; ${command}`);
    await asMover('quorate cluster kubeconfig shop --merge');
    for (const role of ['viewer', 'admin', 'viewer']) {
      await sh(`quorate ${setRole} ${role}`);
      // kubectl does not repeat a request that was refused, but its plugin then renews the certificate.
      expect(await asMover('kubectl auth whoami || kubectl auth whoami')).toContain(`quorate:${role}s`);
    }
  },
);

describe('a guest', () => {
  let token: string;
  const asGuest = (command: string): Promise<string> =>
    sh(`export ${as(token)} KUBECONFIG=guest XDG_CACHE_HOME=$(mktemp -d -p .); ${command}`);

  async function expectOneNamespace(name: string): Promise<void> {
    expect(await asGuest(`kubectl auth whoami -o 'jsonpath={..groups}'`)).toBe(
      '["quorate:group:corp:contractor","system:authenticated"]',
    );
    expect(await asGuest(`kubectl create configmap ${name}`)).toContain('created');
    for (const read of ['configmaps -n payroll', 'configmaps -A', 'namespaces', 'nodes']) {
      await expect(asGuest(`kubectl get ${read}`)).rejects.toThrow(/Forbidden/);
    }
  }

  test('works in one namespace and reads no other', async () => {
    token = await logIn('contractor', '--role guest --cluster shop --ttl 1d');
    await sh(`kubectl create namespace payroll
      kubectl create rolebinding contractor --clusterrole edit --group quorate:group:corp:contractor`);
    expect(await asGuest('quorate cluster list')).toContain('shop');
    await asGuest('quorate cluster kubeconfig shop --merge');
    await expectOneNamespace('first');
    await expect(asGuest('quorate cluster talosconfig shop')).rejects.toThrow(/may not create talosconfig/);
  });

  test("has the same rights while the cluster's bindings are missing", async () => {
    await sh(`quorate cluster pause shop --reason test
      kubectl delete clusterrolebinding quorate:viewers quorate:cluster-admins`);
    await installation.sql(`UPDATE clusters SET manifests = manifests - 'quorate:access'`);
    expect(await sh('rm -rf .cache/quorate; kubectl auth whoami')).toContain('system:masters');
    await expectOneNamespace('second');
    await sh('quorate cluster resume shop');
  });

  test('is cut off at the end of the grant', async () => {
    const { expiresAt } = JSON.parse(
      await sh('quorate member set-role corp:contractor guest --ttl 60s -o json'),
    );
    const kubeconfigs = await fetchKubeconfigs('contractor', token);
    const watches = await Promise.all(kubeconfigs.map(watch));

    await Promise.all(watches.map((child) => once(child, 'exit')));

    const delay = Date.now() - Date.parse(expiresAt);
    // A certificate's end is rounded down to a second.
    expect(delay).toBeGreaterThan(-2_000);
    delays.set("the end of a guest's grant", Math.max(0, delay));
    for (const kubeconfig of kubeconfigs) {
      await expect(sh(`kubectl --kubeconfig ${kubeconfig} get configmaps`)).rejects.toThrow(UNAUTHORIZED);
    }
    await expect(asGuest('kubectl get configmaps')).rejects.toThrow(/token is not valid/);
  });
});

test("a suspension ends every kubeconfig of the tenant, and leaves Quorate's reads", async () => {
  const ends = Promise.all(bystanders.map((child) => once(child, 'exit'))).then(() => performance.now());

  await asOperator('tenant suspend demo --reason unpaid');
  const suspendedAt = performance.now();

  for (const kubeconfig of ['bystander-1', 'bystander-2']) {
    await expect(sh(`kubectl --kubeconfig ${kubeconfig} get --raw /api`)).rejects.toThrow(UNAUTHORIZED);
  }
  delays.set('a suspension', Math.max(0, (await ends) - suspendedAt));
  expect(await sh('quorate cluster list')).toContain('shop');
});
