/** Builds the provider once for all spec files, which may run in separate processes at the same time. */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { until } from '../e2e/support/installation';
import { holdPort } from '../support/free-port';

const ROOT = resolve(__dirname, '../..');
export const PROVIDER_DIR = join(ROOT, 'deploy/terraform-provider');
const MIRROR = join(ROOT, 'node_modules/.cache/terraform-provider');
const STAMP = join(MIRROR, 'inputs.sha256');

/** A first build compiles Go's standard library, the client generator and gRPC. */
export const BUILD_MS = 15 * 60_000;
/** The lock is a port above those of test installations, so that a killed process cannot leave it behind. */
const LOCK_PORT = 32_760;
/** Compiles as the network suite does, without optimization or debug information, so that both share Go's build cache. */
const GO_FLAGS = "'-gcflags=all=-N -l -dwarf=false' -tags=quickpoll";

export async function inProviderDir(program: string, ...args: string[]): Promise<string> {
  const run = promisify(execFile);
  const userFlags = (await run('go', ['env', 'GOFLAGS'])).stdout.trim();
  // Fewer garbage collections save a quarter of the compiler's time.
  const env = { ...process.env, CGO_ENABLED: '0', GOGC: '400', GOFLAGS: `${userFlags} ${GO_FLAGS}` };
  return (await run(program, args, { cwd: PROVIDER_DIR, env })).stdout;
}

/** Covers the generated client too, so that it is generated again if it is missing. */
async function digestInputs(): Promise<string> {
  const sources = readdirSync(PROVIDER_DIR, { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.(go|mod|sum|sh|yaml)$/.test(file))
    .map((file) => join(PROVIDER_DIR, file));
  const others = [join(ROOT, 'docs/reference/openapi.json'), join(ROOT, 'package.json'), __filename];
  const hash = createHash('sha256').update(await inProviderDir('go', 'version'));
  for (const file of [...sources.sort(), ...others]) {
    hash.update(file).update(readFileSync(file));
  }
  return hash.digest('hex');
}

/** Runs the guide's script if its inputs have changed. Returns a filesystem mirror with the provider. */
export async function buildProvider(): Promise<string> {
  const lock = await until(`another build releases port ${LOCK_PORT}`, BUILD_MS, () => holdPort(LOCK_PORT));
  try {
    if (!existsSync(STAMP) || readFileSync(STAMP, 'utf8') !== (await digestInputs())) {
      rmSync(MIRROR, { recursive: true, force: true });
      await inProviderDir('sh', 'install.sh', MIRROR);
      writeFileSync(STAMP, await digestInputs());
    }
    return MIRROR;
  } finally {
    lock.close();
  }
}
