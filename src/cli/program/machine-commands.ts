import type { Command, Option } from 'commander';
import type * as actions from '../commands/machines/machine-actions';
import type * as providers from '../commands/providers/provider-actions';
import type * as joins from '../commands/join-tokens/join-actions';
import { group, leaf, option, WATCH } from './declare-leaf';
import { declareClosureCommands } from './closure-commands';
import { declareRetirementCommands } from './fleet-commands';

const load = (): typeof actions => require('../commands/machines/machine-actions') as typeof actions;

export const SHAPE = (): Option[] => [
  option('--cpus <count>', 'processors', '2'),
  option('--memory-gib <count>', 'memory in GiB', '4'),
  option('--disk-gib <count>', 'disk in GiB', '20'),
  option('--data-disk-gib <count>', 'add a second disk of this size in GiB, with the serial quorate-data'),
];

function declareMachines(program: Command): void {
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
    run: () => load().listMachines,
  }).alias('ls');
  declareJoinCommands(machine);
  const machineClass = group(program, 'machine-class', 'Manage the machine classes that templates refer to');
  leaf(machineClass, {
    usage: 'list',
    about: 'List your machine classes and those that the platform offers',
    examples: ['quorate machine-class list'],
    run: () => load().listClasses,
  }).alias('ls');
  leaf(machineClass, {
    usage: 'create <name>',
    about: 'Create a machine class',
    examples: [
      'quorate machine-class create large --provider rack-1 --cpus 8 --memory-gib 32 --disk-gib 200',
      'quorate machine-class create storage --provider rack-1 --data-disk-gib 500',
      'quorate machine-class create home --selector site=home,gpu=true',
    ],
    options: [
      option('--selector <labels>', 'select existing machines that have all these labels').conflicts([
        'cpus',
        'memoryGib',
        'diskGib',
        'dataDiskGib',
      ]),
      option('--provider <name>', 'provider that creates the machines'),
      ...SHAPE(),
    ],
    run: () => load().createClass,
  });
  leaf(machineClass, {
    usage: 'delete <name>',
    about: 'Delete a machine class that no cluster uses',
    examples: ['quorate machine-class delete large'],
    run: () => load().deleteClass,
  });
}

function declareProviders(program: Command): void {
  const load = (): typeof providers => require('../commands/providers/provider-actions') as typeof providers;
  const provider = group(program, 'provider', 'Manage infrastructure providers');
  leaf(provider, {
    usage: 'list',
    about: 'List the providers',
    examples: ['quorate provider list'],
    options: [WATCH()],
    run: () => load().listProviders,
  }).alias('ls');
  leaf(provider, {
    usage: 'get <name>',
    about: 'Show a provider: its type, abilities, machines, last error, and how to add an agent',
    examples: ['quorate provider get rack-1'],
    run: () => load().getProvider,
  });
  leaf(provider, {
    usage: 'create <name>',
    about: 'Create a provider; its agents join with a token',
    examples: ['quorate provider create rack-1'],
    options: [option('--alias <name>', 'operators only: the name tenants use to select this provider')],
    run: () => load().createProvider,
  });
  leaf(provider, {
    usage: 'alias <alias> <name>',
    about: 'Operators only: make an alias name this provider, for new control planes',
    examples: ['quorate provider alias default rack-2'],
    options: [option('--dry-run', 'only show the clusters that stay, and the room for new ones')],
    asOperator: true,
    run: () => load().pointAlias,
  });
  declareClosureCommands(provider);
  declareRetirementCommands(provider);
  leaf(provider, {
    usage: 'delete <name>',
    about: "Delete an unused provider and revoke its agents; an operator deletes one of the platform's",
    examples: ['quorate provider delete rack-1'],
    options: [option('--dry-run', 'operators only: check that nothing uses it, and delete nothing')],
    asOperator: ({ tenant }: { readonly tenant?: string }) => tenant === undefined,
    run: () => load().deleteProvider,
  });
  leaf(provider, {
    usage: 'agents <name>',
    about: 'List the agents of a provider',
    examples: ['quorate provider agents rack-1'],
    run: () => load().listAgents,
  });
  leaf(provider, {
    usage: 'set-isolation <name> <strict|permissive>',
    about:
      'Choose how strictly Proxmox or KubeVirt keeps tenants apart; strict cuts running Proxmox VMs off from private networks, except PROXMOX_EGRESS_CIDRS',
    summary: 'Choose how strictly Proxmox or KubeVirt keeps tenants apart',
    examples: ['quorate provider set-isolation workers strict --tenant platform'],
    run: () => load().setIsolation,
  });
  leaf(provider, {
    usage: 'revoke-agent <name> <agent>',
    about: 'Revoke an agent and the join token that it used',
    examples: ['quorate provider revoke-agent rack-1 rack-1-a'],
    run: () => load().revokeAgent,
  });
  leaf(provider, {
    usage: 'token <name>',
    about: 'Create a join token for agents; it is shown once',
    examples: ['quorate provider token rack-1 --ttl 1h > join-token'],
    options: [option('--ttl <duration>', 'validity period of the token', '1d')],
    run: () => load().createJoinToken,
  });
  leaf(provider, {
    usage: 'tokens <name>',
    about: 'List the join tokens of a provider',
    examples: ['quorate provider tokens rack-1'],
    run: () => load().listJoinTokens,
  });
  leaf(provider, {
    usage: 'revoke-token <name> <token-id>',
    about: 'Revoke a join token. Registered agents keep their access.',
    examples: ['quorate provider revoke-token rack-1 01930b6e-7c00-7000-8000-000000000000'],
    run: () => load().revokeJoinToken,
  });
}

export function declareMachineCommands(program: Command): void {
  declareMachines(program);
  declareProviders(program);
}

const loadJoins = (): typeof joins => require('../commands/join-tokens/join-actions') as typeof joins;

const ID = '5b9c1d1e-5a0f-4b1c-9a57-0d8a0c3a1f01';

function declareJoinCommands(machine: Command): void {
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
    run: () => loadJoins().join,
  });
  leaf(machine, {
    usage: 'tokens',
    about: 'List the join tokens',
    examples: ['quorate machine tokens'],
    run: () => loadJoins().listTokens,
  });
  leaf(machine, {
    usage: 'revoke-token <token-id>',
    about: 'Revoke a join token. Machines that have joined stay connected.',
    examples: ['quorate machine revoke-token 01930b6e-7c00-7000-8000-000000000000'],
    run: () => loadJoins().revokeToken,
  });
  leaf(machine, {
    usage: 'label <id> <labels...>',
    about: 'Set labels with KEY=VALUE, or remove them with KEY-',
    examples: [`quorate machine label ${ID} gpu=true site-`],
    run: () => loadJoins().label,
  });
  leaf(machine, {
    usage: 'logs <id>',
    about: 'Show the kernel log of a linked machine',
    examples: [`quorate machine logs ${ID}`],
    run: () => loadJoins().logs,
  });
  leaf(machine, {
    usage: 'remove <id>',
    about: 'Remove a joined machine that belongs to no cluster',
    examples: [`quorate machine remove ${ID}`],
    run: () => loadJoins().remove,
  });
}
