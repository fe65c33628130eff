import { Argument, type Command, type Option } from 'commander';
import type * as actions from '../commands/identity/context-actions';
import type * as asked from '../completion/complete';
import type * as scripts from '../completion/completion-script';
import { group, leaf, option, SERVER, contextOf } from './declare-leaf';

const load = (): typeof actions => require('../commands/identity/context-actions') as typeof actions;

const LOCAL = (): Option => option('--local', 'do not ask the server; a login stays valid until it expires');

function declareContexts(program: Command): void {
  const context = group(program, 'context', 'Manage saved server logins').alias('config');
  leaf(context, {
    usage: 'get-contexts',
    about: 'List the contexts',
    examples: ['quorate context get-contexts'],
    local: 'no-server',
    run: () => load().getContexts,
  }).alias('list');
  leaf(context, {
    usage: 'use-context <name>',
    about: 'Set the current context',
    examples: ['quorate context use-context production'],
    local: 'no-output',
    run: () => load().useContext,
  }).alias('use');
  leaf(context, {
    usage: 'delete-context <name>',
    about: 'Remove a context, and end its login on the server',
    examples: ['quorate context delete-context old'],
    local: 'no-output',
    options: [LOCAL()],
    run: () => load().deleteContext,
  }).alias('delete');
}

export function declareContextCommands(program: Command): void {
  leaf(program, {
    usage: 'login <url>',
    about: 'Log in and save the server and token as a context',
    examples: [
      'quorate login https://quorate.example.com --browser',
      'quorate login https://quorate.example.com --device',
      'quorate login https://quorate.example.com --token-stdin < token.txt',
    ],
    local: 'no-output',
    options: [
      option('--token-stdin', 'read the token from standard input instead of asking'),
      option('--browser', 'log in with an identity provider, in a browser on this machine'),
      option('--device', 'log in with an identity provider, in a browser on another machine'),
      option('--issuer <name>', 'identity provider, if there are several'),
      option('--tenant <name>', "tenant (default: the token's tenant)"),
      option('--cluster <name>', 'limit the login to your role on this cluster; needs --browser or --device'),
      option('--ca-fingerprint <sha256>', "trust the server's private CA, if it has this fingerprint"),
      option('--context <name>', 'context name (default: the tenant name)'),
    ],
    run: () => load().login,
  });
  leaf(program, {
    usage: 'logout',
    about: 'End the login on the server, and remove the current context. An API token stays valid',
    summary: 'End the login, and remove the current context',
    examples: ['quorate logout', 'quorate logout --context old'],
    local: 'no-output',
    options: [option('--context <name>', 'remove this context instead (QUORATE_CONTEXT)'), LOCAL()],
    run: () => load().logout,
  });
  leaf(program, {
    usage: 'whoami',
    about: 'Check the token; show its server, tenant and role',
    examples: ['quorate whoami'],
    run: () => load().whoami,
  });
  leaf(program, {
    usage: 'console',
    about: 'Print a sign-in link for the web console',
    examples: ['quorate console', 'xdg-open "$(quorate console)"', 'quorate console --tenant platform'],
    local: 'no-output',
    options: SERVER,
    run: () => load().printConsoleLink,
  });
  declareContexts(program);
}

export function declareOwnCommands(program: Command): void {
  leaf(program, {
    usage: 'version',
    about: 'Show the client and server versions',
    examples: ['quorate version', 'quorate version --client'],
    options: [option('--client', 'show only the client version')],
    run: () => load().version(contextOf(program).version),
  });
  leaf(program, {
    usage: 'completion',
    about: 'Print a completion script for your shell',
    examples: [
      'source <(quorate completion bash)',
      'quorate completion zsh > ~/.zfunc/_quorate',
      'quorate completion fish > ~/.config/fish/completions/quorate.fish',
    ],
    local: 'no-output',
    run:
      () =>
      async ({ terminal }, ...given: unknown[]) => {
        const [shell, words] = given as [scripts.Shell, string[]];
        if (words.length === 0) {
          const { completionScript } = require('../completion/completion-script') as typeof scripts;
          terminal.out(completionScript(shell));
          return;
        }
        const { completionLines } = require('../completion/complete') as typeof asked;
        terminal.out(await completionLines(terminal, program, words));
      },
  })
    .addArgument(new Argument('<shell>', 'the shell').choices(['bash', 'zsh', 'fish']))
    .addArgument(
      new Argument('[words...]', 'used by the script: the words typed so far; the last is completed'),
    );
}
