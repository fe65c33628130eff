/** The manual's recipes for a leak, other than a rotation: each credential works, and is refused after its command. */
import { Client } from '@grpc/grpc-js';
import { randomBytes } from 'node:crypto';
import { resolve } from 'node:path';
import { createCertificateRequest } from '../../src/agent/sdk/agent-identity';
import { createTls } from '../../src/platform/network/grpc-tls';
import { recipe } from '../support/leak-recipes';
import { TestAgent } from '../support/provider-fixture';
import { contextOf } from '../support/talosconfig-client';
import { READY_MS, until, type Installation } from './support/installation';
import { readSecrets, shell, startRealInstallation, STEP_MS } from './support/real-installation';
import { call } from './support/saved-credentials';
import { readTokenSecret, tokenSecret } from './support/token-secret';

const ROOT = resolve(__dirname, '../..');
const TEMPLATE = `kind: Cluster
name: shop
kubernetes: { version: v1.34.3 }
talos: { version: v1.14.7 }
---
kind: ControlPlane
managed: { enabled: true, size: xs }
---
kind: Workers
name: pool
machineClass: { name: small, size: 1 }`;
const UNAUTHORIZED = /You must be logged in|Unauthorized/;
const LEAKED_METRICS_TOKEN = 'the-first-token-for-metrics';
const NEW_METRICS_TOKEN = 'the-second-token-for-metrics';
const HEARTBEAT = { softwareVersion: '1', inFlight: 0 };

jest.setTimeout(STEP_MS);

let installation: Installation;
let worker: string;

const sh = (script: string, files?: Record<string, string>): Promise<string> =>
  shell(installation, script, files);
const as = (token: string, command: string): Promise<string> =>
  sh(`export QUORATE_ENDPOINT=${installation.quickstart.url} QUORATE_TOKEN=${token}; ${command}`);
const follow = (credential: string, values: Record<string, string> = {}): Promise<string> =>
  sh(
    recipe(credential, {
      'quorate-admin': `"${process.execPath}" "${ROOT}/bin/quorate-admin.mjs"`,
      ...values,
    }),
  );

/** Returns the response of the API, or throws its error code. */
async function request(path: string, headers: Record<string, string>, body?: object): Promise<Response> {
  const response = await fetch(`${installation.quickstart.url}/api/v1/${path}`, {
    headers: { ...headers, ...(body && { 'content-type': 'application/json' }) },
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
  });
  if (!response.ok) {
    throw new Error(((await response.json()) as { code: string }).code);
  }
  return response;
}

/** Waits, because the Talos proxy and API servers remember an accepted credential for some seconds. */
const untilRefused = (use: () => Promise<unknown>, refusal: RegExp): Promise<unknown> =>
  until(`a refusal with ${refusal.source}`, READY_MS, () =>
    expect(use())
      .rejects.toThrow(refusal)
      .then(() => true),
  );

const talosctl = (file: string): Promise<string> => sh(`talosctl --talosconfig ${file} -n ${worker} version`);

async function asAgent<T>(key: AgentKey | undefined, work: (agent: TestAgent) => Promise<T>): Promise<T> {
  const ca = Buffer.from(await (await request('provider-ca', {})).text());
  const tls = key ? createTls(ca, Buffer.from(key.keyPem), Buffer.from(key.certificatePem)) : createTls(ca);
  const client = new Client(`localhost:${installation.port + 1}`, tls, {
    'grpc.use_local_subchannel_pool': 1,
  });
  return work(new TestAgent(client, '', '')).finally(() => client.close());
}

interface AgentKey {
  readonly keyPem: string;
  readonly certificatePem: string;
}

async function register(agentName: string, joinToken: string): Promise<AgentKey> {
  const { keyPem, certificateRequestPem } = await createCertificateRequest(agentName);
  const asked = {
    joinToken,
    certificateRequestPem,
    agentName,
    softwareVersion: '1',
    contractVersions: ['v1'],
  };
  const { certificatePem } = await asAgent(undefined, (agent) => agent.call('register', asked));
  return { keyPem, certificatePem };
}

const heartbeat = (key: AgentKey): Promise<unknown> =>
  asAgent(key, (agent) => agent.call('heartbeat', HEARTBEAT));

beforeAll(async () => {
  installation = await startRealInstallation({
    METRICS_TOKEN: LEAKED_METRICS_TOKEN,
    TENANT_PROVIDERS: 'true',
  });
  await sh(
    `quorate template sync -f template --wait --timeout 12m
    quorate cluster kubeconfig shop --ttl 2h > kubeconfig
    quorate provider create rack`,
    { template: TEMPLATE },
  );
  [worker = ''] = /shop-pool-\w+/.exec(await sh('kubectl get nodes -o name')) ?? [];
});
afterAll(() => installation.remove());

describe('what a token has issued', () => {
  type Use = () => Promise<unknown>;

  async function browserSession(token: string): Promise<Use> {
    const [cookie = ''] =
      (await request('session', {}, { token })).headers.get('set-cookie')?.split(';') ?? [];
    return () => request('whoami', { cookie });
  }

  /** A link works once, so each use takes another. */
  async function signInLinks(token: string): Promise<Use> {
    const links = await as(token, 'quorate console; quorate console');
    const codes = links.match(/ql_[\w-]+/g) ?? [];
    expect(codes).toHaveLength(2);
    return () => request('session', {}, { code: codes.pop() });
  }

  async function execKubeconfig(token: string): Promise<Use> {
    await as(token, 'quorate cluster kubeconfig shop --exec > exec');
    return () => as(token, 'kubectl --kubeconfig exec get --raw /api');
  }

  async function talosconfig(token: string): Promise<Use> {
    await as(token, 'quorate cluster talosconfig shop --file talosconfig');
    return () => talosctl('talosconfig');
  }

  const apiToken =
    async (token: string): Promise<Use> =>
    () =>
      request('whoami', { authorization: `Bearer ${token}` });

  test.each<[string, (token: string) => Promise<Use>, RegExp]>([
    ['API token', apiToken, /TOKEN_INVALID/],
    ['Browser session', browserSession, /BROWSER_SESSION_ENDED/],
    ['Sign-in link', signInLinks, /TOKEN_INVALID/],
    ['Exec kubeconfig and its cache', execKubeconfig, UNAUTHORIZED],
  ])('%s: refused at once after the revocation', async (credential, obtain, refusal) => {
    const name = obtain.name.toLowerCase();
    const use = await obtain(await sh(`quorate token create ${name} --role admin`));
    await use();
    await follow(credential, { NAME: name });
    await expect(use()).rejects.toThrow(refusal);
  });

  test('a talosconfig is refused after the revocation', async () => {
    const use = await talosconfig(await sh('quorate token create talos --role admin'));
    await use();
    await follow('talosconfig', { NAME: 'talos' });
    await untilRefused(use, /Unauthenticated/);
  });
});

test('a revoked invitation cannot be accepted', async () => {
  const created = await sh('quorate invitation create bob --role admin --method token -o json');
  const { id, url } = JSON.parse(created) as { id: string; url: string };
  const [code] = /qv_[\w-]+/.exec(url) ?? [];
  await request('invitations:inspect', {}, { code });
  await follow('Invitation', { ID: id });
  await expect(request('invitations:accept', {}, { code })).rejects.toThrow('INVITATION_INVALID');
});

describe('a service-account token', () => {
  test.each([
    ['Token in a Secret', 'stored', `kubectl apply -f secret >&2\n${readTokenSecret('stored')}`],
    ['Token from a TokenRequest', 'requested', 'kubectl create token requested --duration 8760h'],
    [
      'Token of a pod',
      'mounted',
      `kubectl run mounted --image nginx --overrides '{"spec": {"serviceAccountName": "mounted"}}' >&2
      kubectl create token mounted --bound-object-kind Pod --bound-object-name mounted`,
    ],
  ])('%s: refused, also after its objects are created again', async (credential, name, script) => {
    const obtain = (): Promise<string> =>
      sh(
        `kubectl create serviceaccount ${name} --dry-run=client -o yaml | kubectl apply -f - >&2\n${script}`,
        { secret: tokenSecret('stored', 'stored') },
      );
    const [machine] = await installation.cloudMachines('platform');
    const statusOf = async (token: string): Promise<number> =>
      (await call(machine!.kubernetesEndpoint, { path: '/api' }, { token })).status;

    const leaked = await obtain();
    expect(await statusOf(leaked)).toBe(200);
    await follow(credential, { NAMESPACE: 'default', NAME: name });
    await until('the token is refused', READY_MS, async () => (await statusOf(leaked)) === 401);
    expect([await statusOf(await obtain()), await statusOf(leaked)]).toEqual([200, 401]);
  });
});

describe("a provider's credentials", () => {
  test('a revoked join token registers no agent', async () => {
    const created = await sh('quorate provider token rack -o json');
    const { id, token } = JSON.parse(created) as { id: string; token: string };
    await register('first', token);
    await follow('Provider join token', { PROVIDER: 'rack', ID: id });
    await expect(register('second', token)).rejects.toThrow('UNAUTHENTICATED');
  });

  test('a revoked agent can neither call, nor renew its certificate, nor register again', async () => {
    const token = await sh('quorate provider token rack');
    const key = await register('stolen', token);
    await heartbeat(key);
    await follow('Agent certificate', { PROVIDER: 'rack', AGENT: 'stolen' });
    const { certificateRequestPem } = await createCertificateRequest('stolen');
    await expect(heartbeat(key)).rejects.toThrow('UNAUTHENTICATED');
    await expect(
      asAgent(key, (agent) => agent.call('renewCertificate', { certificateRequestPem })),
    ).rejects.toThrow('UNAUTHENTICATED');
    await expect(register('stolen', token)).rejects.toThrow('UNAUTHENTICATED');
  });
});

describe("the installation's credentials, after their recipes and a restart", () => {
  let operatorToken: string;
  let agentKey: AgentKey;

  const metricsStatus = async (token: string): Promise<number> =>
    (await fetch(`${installation.quickstart.url}/metrics`, { headers: { authorization: `Bearer ${token}` } }))
      .status;
  const listTenants = (): Promise<unknown> =>
    request('tenants', { authorization: `Bearer ${operatorToken}` });

  beforeAll(async () => {
    ({ operatorToken } = installation.quickstart);
    agentKey = await register('honest', await sh('quorate provider token rack'));
    await sh('quorate cluster talosconfig shop --file old.talosconfig; cp kubeconfig old.kubeconfig');
    await Promise.all([
      listTenants(),
      heartbeat(agentKey),
      talosctl('old.talosconfig'),
      sh('kubectl get nodes'),
    ]);
    expect(await metricsStatus(LEAKED_METRICS_TOKEN)).toBe(200);

    await sh('quorate token create successor --role platform-admin --tenant platform');
    await follow('Operator token', { NAME: 'operator' });
    for (const ca of ['Provider CA', 'Talos proxy CA', 'Access CA']) {
      await follow(ca);
    }
    await installation.stop();
    await installation.boot({ [recipe('Metrics token')]: NEW_METRICS_TOKEN });
    await sh(
      'quorate cluster kubeconfig shop > kubeconfig; quorate cluster talosconfig shop --file new.talosconfig',
    );
    await until('the cluster answers', READY_MS, () =>
      Promise.all([sh('kubectl get nodes'), talosctl('new.talosconfig')]),
    );
  });

  test('the operator token and the metrics token are refused', async () => {
    await expect(listTenants()).rejects.toThrow('TOKEN_INVALID');
    expect([await metricsStatus(LEAKED_METRICS_TOKEN), await metricsStatus(NEW_METRICS_TOKEN)]).toEqual([
      401, 200,
    ]);
  });

  // In each of these, the client trusts the new CA, so that it is the server that refuses.
  test('a certificate of the old provider CA is refused', async () => {
    await heartbeat(await register('newcomer', await sh('quorate provider token rack')));
    await expect(heartbeat(agentKey)).rejects.toThrow(/UNAUTHENTICATED|UNAVAILABLE/);
  });

  test('a certificate of the old Talos proxy CA is refused', async () => {
    const old = await sh('cat old.talosconfig');
    const fresh = await sh('cat new.talosconfig');
    await sh('true', { 'mixed.talosconfig': old.replace(contextOf(old).ca, contextOf(fresh).ca) });
    await expect(talosctl('mixed.talosconfig')).rejects.toThrow(/Unauthenticated/);
  });

  test('a certificate of the old access CA is refused', async () => {
    const copyCa = `CA=$(kubectl config view --raw -o 'jsonpath={..certificate-authority-data}')
      sed "s|certificate-authority-data: .*|certificate-authority-data: $CA|" old.kubeconfig > mixed.kubeconfig`;
    await expect(sh(`${copyCa}\nkubectl --kubeconfig mixed.kubeconfig get --raw /api`)).rejects.toThrow(
      UNAUTHORIZED,
    );
  });
});

// This comes last, because the running installation does not get the new key.
test("the old encryption key opens none of a cluster's secrets after they are encrypted again", async () => {
  const before = await readSecrets(installation, 'shop');
  const key = randomBytes(32).toString('base64');
  const { databaseUrl, secrets } = installation;
  await sh(`cd "${ROOT}"
    export DATABASE_URL='${databaseUrl}' DATABASE_SYSTEM_URL='${databaseUrl}'
    export SECRETS_KEY=${key} SECRETS_KEY_SECOND=${secrets.secretsKey}
    ${recipe('Secrets encryption key', { node: `"${process.execPath}"` })}`);
  await expect(readSecrets(installation, 'shop')).rejects.toMatchObject({ code: 'SECRET_UNREADABLE' });
  expect(await readSecrets(installation, 'shop', key)).toEqual(before);
});
