import type { Command, Option } from 'commander';
import type * as actions from '../commands/machines/machine-actions';
import type { SessionFlags } from '../commands/session';
import type { WatchFlags } from '../watch/show';
import { group, leaf, option, WATCH, type ProgramContext } from './declare-leaf';
import { declareJoinCommands } from './join-commands';

type FlagsOf<K extends 'createProvider' | 'createJoinToken'> = Parameters<(typeof actions)[K]>[2];

const load = (): typeof actions => require('../commands/machines/machine-actions') as typeof actions;

export const SHAPE = (): Option[] => [
  option('--cpus <count>', 'processors', '2'),
  option('--memory-gib <count>', 'memory in GiB', '4'),
  option('--disk-gib <count>', 'disk in GiB', '20'),
];

function declareMachines(program: Command, context: ProgramContext): void {
  const { terminal } = context;
  const machine = group(program, 'machine', 'Add and manage your own machines');
  leaf(machine, {
    usage: 'list',
    about: 'List the machines',
    examples: ['quorate machine list', 'quorate machine list --free --provider rack-1'],
    options: [
      option('--search <text>', 'hostname substring or machine ID'),
      option('--provider <name>', 'filter by provider'),
      option('--contact <state>', 'configured, maintenance, unreachable or foreign'),
      option('--free', 'only machines that belong to no cluster'),
      WATCH(),
    ],
    run: (_, flags: actions.MachineFlags) => load().listMachines(terminal, flags),
  }).alias('ls');
  declareJoinCommands(machine, context);
  const machineClass = group(program, 'machine-class', 'Manage the machine classes that templates refer to');
  leaf(machineClass, {
    usage: 'list',
    about: 'List your machine classes and those that the platform offers',
    examples: ['quorate machine-class list'],
    run: (_, flags: SessionFlags) => load().listClasses(terminal, flags),
  }).alias('ls');
  leaf(machineClass, {
    usage: 'create <name>',
    about: 'Create a machine class',
    examples: [
      'quorate machine-class create large --provider rack-1 --cpus 8 --memory-gib 32 --disk-gib 200',
      'quorate machine-class create home --selector site=home,gpu=true',
    ],
    options: [
      option('--selector <labels>', 'select existing machines that have all these labels').conflicts([
        'cpus',
        'memoryGib',
        'diskGib',
      ]),
      option('--provider <name>', 'provider that creates the machines'),
      ...SHAPE(),
    ],
    run: ([name = ''], flags: actions.ClassFlags) => load().createClass(terminal, name, flags),
  });
  leaf(machineClass, {
    usage: 'delete <name>',
    about: 'Delete a machine class that no cluster uses',
    examples: ['quorate machine-class delete large'],
    run: ([name = ''], flags: SessionFlags) => load().deleteClass(terminal, name, flags),
  });
}

function declareProviders(program: Command, { terminal }: ProgramContext): void {
  const provider = group(program, 'provider', 'Manage infrastructure providers');
  leaf(provider, {
    usage: 'list',
    about: 'List the providers',
    examples: ['quorate provider list'],
    options: [WATCH()],
    run: (_, flags: WatchFlags) => load().listProviders(terminal, flags),
  }).alias('ls');
  leaf(provider, {
    usage: 'create <name>',
    about: 'Create a provider; its agents join with a token',
    examples: ['quorate provider create rack-1'],
    options: [option('--alias <name>', 'operators only: the name tenants use to select this provider')],
    run: async ([name = ''], flags: FlagsOf<'createProvider'>) =>
      load().createProvider(terminal, name, flags),
  });
  leaf(provider, {
    usage: 'agents <name>',
    about: 'List the agents of a provider',
    examples: ['quorate provider agents rack-1'],
    run: ([name = ''], flags: SessionFlags) => load().listAgents(terminal, name, flags),
  });
  leaf(provider, {
    usage: 'revoke-agent <name> <agent>',
    about: "Revoke an agent's access immediately",
    examples: ['quorate provider revoke-agent rack-1 rack-1-a'],
    run: ([name = '', agent = ''], flags: SessionFlags) => load().revokeAgent(terminal, [name, agent], flags),
  });
  leaf(provider, {
    usage: 'token <name>',
    about: 'Create a join token for agents; it is shown once',
    examples: ['quorate provider token rack-1 --ttl 1h > join-token'],
    options: [option('--ttl <duration>', 'validity period of the token', '1d')],
    run: async ([name = ''], flags: FlagsOf<'createJoinToken'>) =>
      load().createJoinToken(terminal, name, flags),
  });
  leaf(provider, {
    usage: 'tokens <name>',
    about: 'List the join tokens of a provider',
    examples: ['quorate provider tokens rack-1'],
    run: ([name = ''], flags: SessionFlags) => load().listJoinTokens(terminal, name, flags),
  });
  leaf(provider, {
    usage: 'revoke-token <name> <token-id>',
    about: 'Revoke a join token. Registered agents keep their access.',
    examples: ['quorate provider revoke-token rack-1 01930b6e-7c00-7000-8000-000000000000'],
    run: ([name = '', id = ''], flags: SessionFlags) => load().revokeJoinToken(terminal, [name, id], flags),
  });
}

export function declareMachineCommands(program: Command, context: ProgramContext): void {
  declareMachines(program, context);
  declareProviders(program, context);
}
