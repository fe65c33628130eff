/** An installation and workspaces for one spec file of the provider. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Installation, READY_MS, until } from '../e2e/support/installation';
import { BUILD_MS } from './build-provider';
import { EXAMPLE_DIR, installProviders, Workspace } from './tofu';

export const APPLY = 'apply -auto-approve';
export const DESTROY = 'destroy -auto-approve';

export let installation: Installation;
let home: string;

export function startInstallation(): void {
  jest.setTimeout(READY_MS);
  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), 'quorate-tofu-'));
    await installProviders(home);
    installation = await Installation.start({
      SIMULATOR_ETCD: 'modelled',
      SIMULATOR_LATENCY_MS: '0',
      // Join tokens and members need these two settings. Nothing connects to the addresses.
      LINK_URL: 'https://link.quorate.test',
      OIDC_ISSUERS: JSON.stringify([{ name: 'corp', url: 'https://id.quorate.test', clientId: 'quorate' }]),
      ROLES: 'api,providers,worker,kube-gateway,discovery',
    });
  }, BUILD_MS);
  afterAll(async () => {
    rmSync(home, { recursive: true, force: true });
    await installation.remove();
  });
}

export type Body = Record<string, unknown>;
export const get = async (path: string, token?: string): Promise<Body> =>
  (await installation.api(path, {}, token)).body as Body;
export async function post(path: string, body: object, token?: string): Promise<Body> {
  const answer = await installation.api(path, { method: 'POST', body: JSON.stringify(body) }, token);
  expect(answer).toMatchObject({ body: expect.not.objectContaining({ requestId: expect.anything() }) });
  return answer.body as Body;
}
export const untilMatch = (path: string, pattern: RegExp): Promise<unknown> =>
  until(
    `${pattern} in ${path}`,
    READY_MS / 2,
    async () => pattern.test(JSON.stringify(await get(path))) || undefined,
  );

function workspace(token = installation.quickstart.token): Workspace {
  return new Workspace(home, { QUORATE_ENDPOINT: installation.quickstart.url, QUORATE_TOKEN: token });
}

export async function example(files = ['main.tf', 'cluster.yaml', 'sysctls.yaml']): Promise<Workspace> {
  const created = workspace();
  created.copyExample(...files);
  await created.succeed('init');
  return created;
}

export async function configured(text: string, token?: string): Promise<Workspace> {
  const created = workspace(token);
  const [requirements] = readFileSync(join(EXAMPLE_DIR, 'main.tf'), 'utf8').split('\n\n');
  created.write('main.tf', `${requirements}\n${text}`);
  await created.succeed('init');
  return created;
}
