/** An installation with real control planes, and a user's shell beside it. */
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { secretKeys } from '../../../src/app/secret-keys';
import { SystemPrisma } from '../../../src/database/prisma/prisma-clients';
import type { SecretsBundle } from '../../../src/domain/machine-config/secrets/secrets-bundle';
import { PrismaSecretRepository } from '../../../src/infrastructure/prisma/secrets/prisma-secret.repository';
import { STARTER_FILES } from '../../support/starter-files';
import { Installation } from './installation';

const root = resolve(__dirname, '../../..');

/** A timeout for hangs only, because real control planes are slow on a loaded machine. */
export const STEP_MS = 15 * 60_000;

/** A shipped template, with the Kubernetes whose binaries the suites have. */
export const readStarter = (name: string): string =>
  readFileSync(join(root, 'templates', name), 'utf8').replace(/^(kubernetes:\n +version: )\S+/m, '$1v1.34.3');

export async function startRealInstallation(
  env: Parameters<typeof Installation.start>[0] = {},
): Promise<Installation> {
  // Unset, so that the default of `npm start` applies.
  const installation = await Installation.start(async (port) => ({
    SIMULATOR_KUBERNETES: undefined,
    ...(typeof env === 'function' ? await env(port) : env),
  }));
  const templates = join(installation.dir, 'home/templates');
  mkdirSync(templates, { recursive: true });
  for (const name of STARTER_FILES) {
    writeFileSync(join(templates, name), readStarter(name));
  }
  return installation;
}

/** Runs a script in the user's home directory and returns its output. Throws at the first command that fails. */
export function shell(
  installation: Installation,
  script: string,
  files: Readonly<Record<string, string>> = {},
): Promise<string> {
  const cwd = join(installation.dir, 'home');
  mkdirSync(cwd, { recursive: true });
  Object.entries(files).forEach(([name, content]) => writeFileSync(join(cwd, name), content));
  const env = {
    PATH: process.env['PATH'],
    HOME: cwd,
    KUBECONFIG: join(cwd, 'kubeconfig'),
    QUORATE_DATA_DIR: installation.dir,
  };
  const commands = `quorate() { "${process.execPath}" "${root}/bin/quorate.mjs" "$@"; }\n${script}`;
  return new Promise((done, fail) => {
    execFile('sh', ['-ec', commands], { cwd, env, maxBuffer: 1 << 26 }, (error, stdout, stderr) =>
      error === null ? done(stdout.trim()) : fail(new Error(`${stdout}${stderr}`, { cause: error })),
    );
  });
}

/** Reads a cluster's secrets from the database, because the API never shows them. */
export async function readSecrets(
  installation: Installation,
  name: string,
  secretsKey = installation.secrets.secretsKey,
): Promise<SecretsBundle> {
  const prisma = new SystemPrisma({ url: installation.databaseUrl, poolSize: 1 });
  try {
    const { current } = secretKeys({
      SECRETS_KEY: secretsKey,
      SECRETS_KEY_SECOND: undefined,
    });
    const { id } = await prisma.cluster.findFirstOrThrow({ where: { name } });
    const stored = await new PrismaSecretRepository(prisma, current).get(`cluster:${id}`);
    return JSON.parse(Buffer.from(stored ?? []).toString()) as SecretsBundle;
  } finally {
    await prisma.$disconnect();
  }
}
