import { existsSync } from 'node:fs';
import path from 'node:path';
import { SupervisedProcess } from '../../platform/supervised-process';
import type { BinarySettings } from './binary-settings';
import type { Transfer } from './download-file';

const DEADLINE_MS = 10 * 60_000;
const PROGRESS_MS = 10_000;

/** Installs into `prefix/bin` without dependencies, because the programs are statically linked. */
export async function installFromConda(
  spec: string,
  prefix: string,
  { searchPath, env }: BinarySettings,
  { progress, signal }: Transfer,
): Promise<void> {
  // The shell hooks of both tools define a function and these variables, and may leave PATH alone.
  const client = [
    ...['micromamba', 'conda'].flatMap((name) => searchPath.map((dir) => path.join(dir, name))),
    env['MAMBA_EXE'],
    env['CONDA_EXE'],
  ].find((file) => file !== undefined && existsSync(file));
  if (client === undefined) {
    throw new Error('neither micromamba nor conda is installed');
  }
  const name = path.basename(client);
  progress(`installing ${spec} from conda-forge with ${name} ...`);
  const output: string[] = [];
  const child = new SupervisedProcess(
    [client, 'create', '-y', '--no-deps', '--override-channels', '-c', 'conda-forge', '-p', prefix, spec],
    (line) => output.push(line),
    env,
  );
  const kill = (): void => void child.stop('kill');
  let elapsedMs = 0;
  const ticker = setInterval(() => {
    elapsedMs += PROGRESS_MS;
    progress(`still installing ${spec} (${elapsedMs / 1000} s)`);
    if (elapsedMs >= DEADLINE_MS) {
      kill();
    }
  }, PROGRESS_MS);
  signal.addEventListener('abort', kill);
  const code = await child.exited;
  signal.removeEventListener('abort', kill);
  clearInterval(ticker);
  if (code !== 0) {
    const missing = output.some((line) => /does not exist|PackagesNotFoundError/.test(line));
    throw new Error(
      missing ? `${name} found no ${spec}` : `${name} failed to install ${spec} (exit code ${code})`,
    );
  }
}
