/** The command line of `npm run test:talos`. */
import { readFileSync } from 'node:fs';
import { isIPv4 } from 'node:net';
import { resolve } from 'node:path';
import { Command, InvalidArgumentError, Option } from 'commander';
import semver from 'semver';
import {
  DEFAULT_STAGES,
  DESTROYING_STAGES,
  ON_REQUEST,
  selectStages,
  STAGE_NAMES,
  type StageName,
} from './agent-mode/stage-names';

/** The options of the mode in which a provider agent supplies the machines. */
export interface AgentOptions {
  /** The shell command that starts the agent. */
  readonly command: string;
  /** The shell command that destroys a machine. */
  readonly destroy?: string;
  /** The shell command that saves the machines' screens and logs. */
  readonly capture?: string;
  readonly stages: readonly StageName[];
  readonly outageMinutes: number;
  /** A directory with the files that the guide to a first application downloads. */
  readonly downloads?: string;
  readonly writerImage: string;
  readonly baseline: boolean;
  /** The size `m` gets machines of the shape of `xs`. */
  readonly smallMachines: boolean;
}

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
  /** Absent if the machines are given by address. */
  readonly agent?: AgentOptions;
}

interface Flags
  extends
    Omit<SuiteOptions, 'controlPlanes' | 'workers' | 'patches' | 'patchFiles' | 'agent'>,
    Omit<AgentOptions, 'command'> {
  readonly agent?: string;
  readonly worker?: string[];
  readonly patch?: string[];
}

/** @throws CommanderError for `--help`, which it has printed, and for a usage error, which it has not. */
export function parseOptions(args: readonly string[]): SuiteOptions {
  const command = new Command('npm run test:talos --')
    .description('Test Quorate on real Talos machines in maintenance mode. ERASES their install disks.')
    .argument(
      '[address...]',
      'IPv4 addresses of 1, 3 or 5 control-plane machines; none with --agent',
      repeated(address),
    )
    .option('--worker <address>', 'a worker machine; repeatable', repeated(address))
    .option('--patch <file>', 'a config patch for all machines; repeatable', repeated(readableFile))
    .option('--managed', 'test a managed control plane, a worker, the cluster check and upgrades', false)
    .option('--host <address>', 'the address at which the machines reach this host', address)
    .option('--talos-version <version>', 'version to install', version, '1.13.9')
    .option('--kubernetes-version <version>', 'version to install', version, '1.34.3')
    .option('--upgrade-talos <version>', 'with --managed: version to upgrade to', version, '1.14.2')
    .option('--upgrade-kubernetes <version>', 'with --managed: version to upgrade to', version, '1.35.4')
    .option('--install-disk <path>', 'disk to install to (default: Quorate chooses)')
    .option('--stage-minutes <minutes>', 'time limit of each stage', minutes, 30)
    .option('--pause', 'after a failure, keep the cluster running and offer to retry the stage', false)
    .option('--agent <command>', 'with --managed: a shell command that starts a provider agent', shellCommand)
    .option('--destroy <command>', 'with --agent: a shell command that destroys $MACHINE_ID', shellCommand)
    .option(
      '--capture <command>',
      "with --agent: a shell command that saves the machines' screens in $CAPTURE_DIR",
      shellCommand,
    )
    .addOption(
      new Option('--stages <list>', `with --agent: some of ${STAGE_NAMES.join(', ')}`)
        .argParser(stageList)
        .default(DEFAULT_STAGES, `all but ${ON_REQUEST.join(', ')}`),
    )
    .option(
      '--outage-minutes <minutes>',
      'with --agent: how long the stage outage stops Quorate',
      minutes,
      35,
    )
    .option('--downloads <directory>', 'with --agent: the files that the stage application would download')
    .option('--writer-image <image>', 'with --agent: an image with sh and curl', 'curlimages/curl:8.11.1')
    .option('--baseline', 'with --agent: instead of the stages, compare creation times with talosctl', false)
    .option('--small-machines', 'with --agent: give the size m the small machines of xs', false)
    .configureOutput({ outputError: () => undefined })
    .exitOverride()
    .parse(args, { from: 'user' });
  const [controlPlanes] = command.processedArgs as [string[]];
  const { worker: workers = [], patch: patchFiles = [], ...flags } = command.opts<Flags>();
  const {
    agent: agentCommand,
    destroy,
    capture,
    stages,
    outageMinutes,
    downloads,
    writerImage,
    baseline,
    smallMachines,
    ...settings
  } = flags;
  const patches = patchFiles.map((path) => readFileSync(path, 'utf8'));
  const options = { ...settings, controlPlanes, workers, patches, patchFiles };
  if (agentCommand === undefined) {
    checkAddresses(command, options);
    return options;
  }
  const agent = {
    command: agentCommand,
    destroy,
    capture,
    stages,
    outageMinutes,
    downloads,
    writerImage,
    baseline,
    smallMachines,
  };
  checkAgent(command, options, agent);
  return { ...options, agent };
}

const isGiven = (command: Command, ...keys: string[]): boolean =>
  keys.some((key) => command.getOptionValueSource(key) === 'cli');

/** The options that only one stage reads. */
const STAGE_OPTIONS = [
  ['outageMinutes', '--outage-minutes', 'outage'],
  ['downloads', '--downloads', 'application'],
] as const;

function checkStageOptions(command: Command, stages: readonly StageName[]): void {
  for (const [key, flag, stage] of STAGE_OPTIONS) {
    if (isGiven(command, key) && !stages.includes(stage)) {
      command.error(`error: ${flag} needs the stage ${stage}. Pass --agent, and add it to --stages.`);
    }
  }
}

function checkAgent(
  command: Command,
  options: SuiteOptions,
  { destroy, stages, baseline, smallMachines }: AgentOptions,
): void {
  if (!options.managed) {
    command.error('error: --agent needs --managed.');
  }
  if (options.controlPlanes.length + options.workers.length > 0) {
    command.error('error: --agent supplies all machines. Remove the addresses and --worker.');
  }
  if (options.host === undefined) {
    command.error('error: --agent needs --host, the address at which its machines reach this host.');
  }
  if (baseline && (isGiven(command, 'stages') || smallMachines)) {
    command.error('error: --baseline runs instead of the stages. Remove --stages and --small-machines.');
  }
  if (!baseline && options.installDisk !== undefined) {
    command.error('error: with --agent, Quorate chooses the disks. Use --install-disk only with --baseline.');
  }
  const selected = baseline ? [] : stages;
  checkStageOptions(command, selected);
  const destroying = selected.find((stage) => DESTROYING_STAGES.includes(stage));
  if (destroying !== undefined && destroy === undefined) {
    command.error(`error: the stage ${destroying} needs --destroy. Pass it, or choose others with --stages.`);
  }
  checkManaged(command, options, selected);
}

function checkAddresses(command: Command, options: SuiteOptions): void {
  const { controlPlanes, workers } = options;
  checkStageOptions(command, []);
  if (isGiven(command, 'destroy', 'capture', 'stages', 'writerImage', 'baseline', 'smallMachines')) {
    command.error(
      'error: --destroy, --capture, --stages, --writer-image, --baseline and --small-machines need --agent.',
    );
  }
  if (controlPlanes.length === 0) {
    command.error("error: missing required argument 'address'. Pass the machines' addresses, or --agent.");
  }
  if (![1, 3, 5].includes(controlPlanes.length)) {
    command.error(
      `error: expected 1, 3 or 5 control-plane machines, got ${controlPlanes.length}. Pass the others with --worker.`,
    );
  }
  const duplicate = [...controlPlanes, ...workers].find((one, index, all) => all.indexOf(one) !== index);
  if (duplicate !== undefined) {
    command.error(`error: ${duplicate} is listed twice.`);
  }
  if (options.managed) {
    if (controlPlanes.length !== 1 || workers.length === 0) {
      command.error('error: --managed needs one control-plane machine and at least one --worker.');
    }
    checkManaged(command, options, ['upgrade-kubernetes', 'upgrade-talos']);
  } else if (isGiven(command, 'upgradeTalos', 'upgradeKubernetes')) {
    command.error('error: --upgrade-talos and --upgrade-kubernetes need --managed.');
  }
}

/** The machines that the tenant owns. The others belong to the platform's provider. */
export function tenantAddresses({ managed, controlPlanes, workers }: SuiteOptions): readonly string[] {
  return managed ? workers : [...controlPlanes, ...workers];
}

function checkManaged(command: Command, options: SuiteOptions, stages: readonly StageName[]): void {
  if (options.patches.length > 1) {
    command.error('error: --managed takes one --patch, as the operator has one patch file. Merge the files.');
  }
  const upgrades = [
    ['upgrade-talos', options.talosVersion, options.upgradeTalos],
    ['upgrade-kubernetes', options.kubernetesVersion, options.upgradeKubernetes],
  ] as const;
  for (const [name, from, to] of upgrades) {
    if (stages.includes(name) && !semver.gt(to, from)) {
      command.error(`error: --${name} is ${to}. Use a version newer than the installed one, ${from}.`);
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

function shellCommand(text: string): string {
  if (text.trim() === '') {
    throw new InvalidArgumentError('The command is empty.');
  }
  return text;
}

function stageList(text: string): readonly StageName[] {
  try {
    return selectStages(text);
  } catch (error) {
    throw new InvalidArgumentError((error as Error).message);
  }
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
