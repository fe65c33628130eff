/** The command line of `npm run test:talos`. */
import { readFileSync } from 'node:fs';
import { isIPv4 } from 'node:net';
import { resolve } from 'node:path';
import { Command, InvalidArgumentError } from 'commander';
import semver from 'semver';

export interface SuiteOptions {
  readonly controlPlanes: readonly string[];
  readonly workers: readonly string[];
  /** Contents of the patch files. */
  readonly patches: readonly string[];
  readonly host?: string;
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  readonly installDisk?: string;
  readonly stageMinutes: number;
}

interface Flags extends Omit<SuiteOptions, 'controlPlanes' | 'workers' | 'patches'> {
  readonly worker?: string[];
  readonly patch?: string[];
}

/** @throws CommanderError for `--help`, which it has printed, and for a usage error, which it has not. */
export function parseOptions(args: readonly string[]): SuiteOptions {
  const command = new Command('npm run test:talos --')
    .description('Test Quorate on real Talos machines in maintenance mode. ERASES their install disks.')
    .argument('<address...>', 'IPv4 addresses of 1, 3 or 5 control-plane machines', repeated(address))
    .option('--worker <address>', 'a worker machine; repeatable', repeated(address))
    .option('--patch <file>', 'a config patch for all machines; repeatable', repeated(fileContent))
    .option('--host <address>', 'the address at which the machines reach this host', address)
    .option('--talos-version <version>', 'version to install', version, '1.13.9')
    .option('--kubernetes-version <version>', 'version to install', version, '1.34.3')
    .option('--install-disk <path>', 'disk to install to (default: Quorate chooses)')
    .option('--stage-minutes <minutes>', 'time limit of each stage', minutes, 30)
    .configureOutput({ outputError: () => undefined })
    .exitOverride()
    .parse(args, { from: 'user' });
  const [controlPlanes] = command.processedArgs as [string[]];
  const { worker: workers = [], patch: patches = [], ...settings } = command.opts<Flags>();
  if (![1, 3, 5].includes(controlPlanes.length)) {
    command.error(
      `error: expected 1, 3 or 5 control-plane machines, got ${controlPlanes.length}. Pass the others with --worker.`,
    );
  }
  const duplicate = [...controlPlanes, ...workers].find((one, index, all) => all.indexOf(one) !== index);
  if (duplicate !== undefined) {
    command.error(`error: ${duplicate} is listed twice.`);
  }
  return { ...settings, controlPlanes, workers, patches };
}

function repeated(parse: (text: string) => string): (text: string, previous?: string[]) => string[] {
  return (text, previous = []) => [...previous, parse(text)];
}

function address(text: string): string {
  if (!isIPv4(text)) {
    throw new InvalidArgumentError('Use an IPv4 address without a port, such as 192.0.2.10.');
  }
  return text;
}

function version(text: string): string {
  const valid = semver.valid(text);
  if (valid === null) {
    throw new InvalidArgumentError('Use a full version: MAJOR.MINOR.PATCH.');
  }
  return valid;
}

function minutes(text: string): number {
  if (!/^[1-9]\d{0,2}$/.test(text)) {
    throw new InvalidArgumentError('Use a whole number from 1 to 999.');
  }
  return Number(text);
}

function fileContent(file: string): string {
  // npm runs scripts in the package root; INIT_CWD is where the user typed the command.
  const path = resolve(process.env['INIT_CWD'] ?? '.', file);
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    throw new InvalidArgumentError(`Cannot read ${path} (${(error as NodeJS.ErrnoException).code}).`);
  }
}
