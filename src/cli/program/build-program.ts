import type { Command } from 'commander';
import { declareAccessCommands } from './access-commands';
import { declareAuditCommands } from './audit-commands';
import { declareBackupCommands } from './backup-commands';
import { declareClusterCommands } from './cluster-commands';
import { declareContextCommands, declareOwnCommands } from './context-commands';
import { declareCredentialPlugins, declareKubeconfigCommand } from './credential-commands';
import { examplesText, Program, type ProgramContext } from './declare-leaf';
import { declareFleetCommands } from './fleet-commands';
import { declareMachineCommands } from './machine-commands';
import { declareMemberCommands } from './member-commands';
import { declareOperationCommands, declareOptionsCommand } from './operation-commands';
import { declarePlatformCommands } from './platform-commands';
import { declareReleaseCommands } from './release-commands';
import { declareSizeCommands } from './size-commands';
import { declareStartCommand } from './start-command';
import { declareSupportCommands } from './support-commands';
import { declareTemplateCommands } from './template-commands';
import { declareTenantCommands, declareTokenCommands } from './tenant-commands';
import { declareUsageCommand } from './monitoring-commands';
import { declareInvitationCommands } from './invitation-commands';
import { declareOfferedClassCommands } from './offered-class-commands';
import { declareWebhookCommands } from './webhook-commands';

const EXAMPLES = [
  'quorate cluster create demo-xs --recommended --wait',
  'quorate template init > cluster.yaml',
  'quorate template sync -f cluster.yaml --wait',
  'quorate cluster list --watch',
  'quorate cluster kubeconfig demo-xs --file kubeconfig',
  'quorate cluster explain demo-xs',
];

const EXIT_CODES = `
Exit codes:
  0 ok                    5 conflict or precondition   9 server unreachable
  1 failed or refused     6 quota or rate limit        20 template differs
  2 invalid usage         7 wait timed out             130 interrupted
  3 access denied         8 the operation failed
  4 not found

Environment:
  QUORATE_ENDPOINT, QUORATE_TOKEN, QUORATE_TENANT, QUORATE_CONTEXT, NO_COLOR
  QUORATE_ID_TOKEN  a CI job's ID token in place of QUORATE_TOKEN, or "github"
                    to get one from GitHub Actions
  QUORATE_DATA_DIR  data directory of quorate start (default ./.data); used
                    when no server is configured
`;

const OWN = 'This command:';

const nameOf = (command: Command): string => [command.name(), ...command.aliases()].join('|');
/** Lists only required arguments, to keep command lists short. */
const argumentsOf = ({ registeredArguments }: Command): string[] =>
  registeredArguments
    .filter(({ required }) => required)
    .map((one) => `<${one.name()}${one.variadic ? '...' : ''}>`);

/** Call before declaring subcommands, or they do not inherit these settings. */
function configure(program: Command, { terminal, version }: ProgramContext): void {
  program
    .name('quorate')
    .description('Create and manage Talos Kubernetes control planes from templates.')
    .version(version, '-V, --version', 'print the client version')
    // Otherwise `--version` would end any command line that has it, even as the value of another flag.
    .enablePositionalOptions()
    .helpOption('-h, --help', 'show help')
    .commandsGroup(OWN)
    .helpCommand('help [command]', 'show help for a command')
    .showSuggestionAfterError()
    .exitOverride()
    .configureHelp({
      helpWidth: Math.min(terminal.columns, 100),
      showGlobalOptions: false,
      subcommandTerm: (command) => [nameOf(command), ...argumentsOf(command)].join(' '),
    })
    .configureOutput({
      writeOut: (text) => terminal.out(text),
      writeErr: (text) => terminal.err(text),
      outputError: () => undefined, // runCli prints errors itself
    })
    .addHelpText('before', examplesText(EXAMPLES))
    .addHelpText('after', EXIT_CODES);
}

export function buildProgram(context: ProgramContext): Command {
  const program = new Program(context);
  configure(program, context);
  // Help lists commands in this order, most common first.
  program.commandsGroup('Clusters:');
  declareTemplateCommands(program);
  declareClusterCommands(program);
  declareBackupCommands(program);
  declareOptionsCommand(program);
  program.commandsGroup('Local installation:');
  declareStartCommand(program);
  program.commandsGroup('Activity:');
  declareOperationCommands(program);
  declareUsageCommand(program, 'tenant');
  declareWebhookCommands(program);
  program.commandsGroup('Your machines:');
  declareMachineCommands(program);
  program.commandsGroup('Authentication:');
  declareContextCommands(program);
  program.commandsGroup('Access control and audit:');
  declareInvitationCommands(program);
  declareAccessCommands(program);
  declareMemberCommands(program);
  declareTokenCommands(program);
  declareSupportCommands(program);
  declareAuditCommands(program);
  program.commandsGroup('Platform administration:');
  declareTenantCommands(program);
  declareOfferedClassCommands(program);
  declareReleaseCommands(program);
  declareSizeCommands(program);
  declareFleetCommands(program);
  declarePlatformCommands(program);
  program.commandsGroup(OWN);
  declareOwnCommands(program);
  declareCredentialPlugins(program);
  declareKubeconfigCommand(program, true);
  return program;
}
