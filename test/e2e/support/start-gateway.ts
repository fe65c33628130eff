import { spawn, type ChildProcess } from 'node:child_process';
import { resolve } from 'node:path';
import { freePort } from '../../support/free-port';
import { READY_MS, until, type Installation } from './installation';

/** Starts a Kubernetes gateway of the installation as its own process. */
export async function startGateway(installation: Installation, port: number): Promise<ChildProcess> {
  const { passwords, secretsKey } = installation.secrets;
  const as = (role: keyof typeof passwords): string =>
    `postgresql://${role}:${encodeURIComponent(passwords[role])}@127.0.0.1:${installation.port + 5}/quorate`;
  const health = await freePort();
  const env = {
    ...process.env,
    ROLES: 'kube-gateway',
    LISTEN_HOST: '127.0.0.1',
    HTTP_PORT: String(health),
    KUBE_GATEWAY_PORT: String(port),
    DATABASE_URL: as('quorate_app'),
    DATABASE_SYSTEM_URL: as('quorate_system'),
    SECRETS_KEY: secretsKey,
  };
  const main = resolve(__dirname, '../../../dist/main.js');
  const child = spawn(process.execPath, [main], { env, stdio: 'ignore' });
  await until(
    'the gateway is ready',
    READY_MS,
    async () => (await fetch(`http://127.0.0.1:${health}/readyz`)).ok,
  );
  return child;
}
