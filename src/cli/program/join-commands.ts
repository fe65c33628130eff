import type { Command } from 'commander';
import type * as actions from '../commands/machines/join-actions';
import type { SessionFlags } from '../commands/session';
import { leaf, option, type ProgramContext } from './declare-leaf';

const load = (): typeof actions => require('../commands/machines/join-actions') as typeof actions;

const ID = '5b9c1d1e-5a0f-4b1c-9a57-0d8a0c3a1f01';

export function declareJoinCommands(machine: Command, { terminal }: ProgramContext): void {
  leaf(machine, {
    usage: 'join',
    about: 'Create a join token, and show how to boot Talos with it',
    examples: [
      'quorate machine join --label site=home',
      'quorate machine join --print config > user-data.yaml',
    ],
    options: [
      option('--ttl <duration>', 'validity period of the token', '1d'),
      option('--label <key=value...>', 'initial labels of the machines'),
      option('--talos <version>', 'Talos version of the images (default: the newest)'),
      option('--grpc-tunnel', 'send WireGuard over gRPC without trying UDP first'),
      option('--no-images', 'do not send the token to the Image Factory'),
      option('--print <part>', 'print only this part').choices(['kernel-args', 'config']),
    ],
    run: (_, flags: actions.JoinFlags) => load().join(terminal, flags),
  });
  leaf(machine, {
    usage: 'tokens',
    about: 'List the join tokens',
    examples: ['quorate machine tokens'],
    run: (_, flags: SessionFlags) => load().listTokens(terminal, flags),
  });
  leaf(machine, {
    usage: 'revoke-token <token-id>',
    about: 'Revoke a join token. Machines that have joined stay connected.',
    examples: ['quorate machine revoke-token 01930b6e-7c00-7000-8000-000000000000'],
    run: ([id = ''], flags: SessionFlags) => load().revokeToken(terminal, id, flags),
  });
  leaf(machine, {
    usage: 'label <id> <labels...>',
    about: 'Set labels with KEY=VALUE, or remove them with KEY-',
    examples: [`quorate machine label ${ID} gpu=true site-`],
    run: (words, flags: SessionFlags) => load().label(terminal, words.flat(), flags),
  });
  leaf(machine, {
    usage: 'logs <id>',
    about: 'Show the kernel log of a linked machine',
    examples: [`quorate machine logs ${ID}`],
    run: ([id = ''], flags: SessionFlags) => load().logs(terminal, id, flags),
  });
  leaf(machine, {
    usage: 'remove <id>',
    about: 'Remove a joined machine that belongs to no cluster',
    examples: [`quorate machine remove ${ID}`],
    run: ([id = ''], flags: SessionFlags) => load().remove(terminal, id, flags),
  });
}
