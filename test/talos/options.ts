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
  /** The patch files' absolute paths. */
  readonly patchFiles: readonly string[];
  readonly managed: boolean;
  readonly host?: string;
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  readonly upgradeTalos: string;
  readonly upgradeKubernetes: string;
  readonly installDisk?: string;
  readonly stageMinutes: number;
  readonly pause: boolean;
}

interface Flags extends Omit<SuiteOptions, 'controlPlanes' | 'workers' | 'patches' | 'patchFiles'> {
  readonly worker?: string[];
  readonly patch?: string[];
}

/** @throws CommanderError for `--help`, which it has printed, and for a usage error, which it has not. */
export function parseOptions(args: readonly string[]): SuiteOptions {
  const command = new Command('npm run test:talos --')
    .description('Test Quorate on real Talos machines in maintenance mode. ERASES their install disks.')
    .argument('<address...>', 'IPv4 addresses of 1, 3 or 5 control-plane machines', repeated(address))
    .option('--worker <address>', 'a worker machine; repeatable', repeated(address))
    .option('--patch <file>', 'a config patch for all machines; repeatable', repeated(readableFile))
    .option('--managed', 'test a managed control plane, a worker, the cluster check and upgrades', false)
    .option('--host <address>', 'the address at which the machines reach this host', address)
    .option('--talos-version <version>', 'version to install', version, '1.13.9')
    .option('--kubernetes-version <version>', 'version to install', version, '1.34.3')
    .option('--upgrade-talos <version>', 'with --managed: version to upgrade to', version, '1.14.0')
    .option('--upgrade-kubernetes <version>', 'with --managed: version to upgrade to', version, '1.35.4')
    .option('--install-disk <path>', 'disk to install to (default: Quorate chooses)')
    .option('--stage-minutes <minutes>', 'time limit of each stage', minutes, 30)
    .option('--pause', 'after a failure, keep the cluster running and offer to retry the stage', false)
    .configureOutput({ outputError: () => undefined })
    .exitOverride()
    .parse(args, { from: 'user' });
  const [controlPlanes] = command.processedArgs as [string[]];
  const { worker: workers = [], patch: patchFiles = [], ...settings } = command.opts<Flags>();
  if (![1, 3, 5].includes(controlPlanes.length)) {
    command.error(
      `error: expected 1, 3 or 5 control-plane machines, got ${controlPlanes.length}. Pass the others with --worker.`,
    );
  }
  const duplicate = [...controlPlanes, ...workers].find((one, index, all) => all.indexOf(one) !== index);
  if (duplicate !== undefined) {
    command.error(`error: ${duplicate} is listed twice.`);
  }
  const patches = patchFiles.map((path) => readFileSync(path, 'utf8'));
  const options = { ...settings, controlPlanes, workers, patches, patchFiles };
  if (options.managed) {
    checkManaged(command, options);
  } else if (
    ['upgradeTalos', 'upgradeKubernetes'].some((key) => command.getOptionValueSource(key) === 'cli')
  ) {
    command.error('error: --upgrade-talos and --upgrade-kubernetes need --managed.');
  }
  return options;
}

/** The machines that the tenant owns. The others belong to the platform's provider. */
export function tenantAddresses({ managed, controlPlanes, workers }: SuiteOptions): readonly string[] {
  return managed ? workers : [...controlPlanes, ...workers];
}

function checkManaged(command: Command, options: SuiteOptions): void {
  if (options.controlPlanes.length !== 1 || options.workers.length === 0) {
    command.error('error: --managed needs one control-plane machine and at least one --worker.');
  }
  if (options.patches.length > 1) {
    command.error('error: --managed takes one --patch, as the operator has one patch file. Merge the files.');
  }
  const upgrades = [
    ['--upgrade-talos', options.talosVersion, options.upgradeTalos],
    ['--upgrade-kubernetes', options.kubernetesVersion, options.upgradeKubernetes],
  ] as const;
  for (const [flag, from, to] of upgrades) {
    if (!semver.gt(to, from)) {
      command.error(`error: ${flag} is ${to}. Use a version newer than the installed one, ${from}.`);
    }
  }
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

function readableFile(file: string): string {
  // npm runs scripts in the package root; INIT_CWD is where the user typed the command.
  const path = resolve(process.env['INIT_CWD'] ?? '.', file);
  try {
    readFileSync(path);
    return path;
  } catch (error) {
    throw new InvalidArgumentError(`Cannot read ${path} (${(error as NodeJS.ErrnoException).code}).`);
  }
}
