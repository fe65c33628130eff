import type { Command } from 'commander';
import type * as actions from '../commands/upgrades/fleet-upgrade-actions';
import type { SessionFlags } from '../commands/session';
import { group, leaf, option, required, type ProgramContext } from './declare-leaf';

const ID = '01930b6e-7c00-7000-8000-000000000000';

/** The commands of `quorate fleet upgrade`. */
export function declareFleetUpgradeCommands(fleet: Command, { terminal }: ProgramContext): void {
  const load = (): typeof actions => require('../commands/upgrades/fleet-upgrade-actions') as typeof actions;
  const upgrade = group(
    fleet,
    'upgrade',
    'Put the managed clusters of all tenants on other versions, in stages',
  );
  leaf(upgrade, {
    usage: 'start',
    about: 'Upgrade a few clusters first, and the rest when those have stayed well',
    examples: [
      'quorate fleet upgrade start --talos v1.13.9 --reason "CVE-2026-1234" --dry-run --tenant platform',
      'quorate fleet upgrade start --kubernetes v1.36.4 --stages 2,5%,25% --soak 1d --reason "monthly" --tenant platform',
    ],
    options: [
      option('--talos <version>', 'the version of Talos to go to'),
      option('--kubernetes <version>', 'the version of Kubernetes to go to'),
      option('--only <tenants>', 'only clusters of these tenants, with commas in between'),
      option('--stages <shares>', 'so many clusters may have begun in each stage; then all may', '1,10%'),
      option('--soak <duration>', 'between two stages, for what shows late', '1h'),
      option('--at-once <count>', 'clusters that are upgraded at a time', '5'),
      option('--stop-after <count>', 'so many failures halt it', '1'),
      required('--reason <text>', 'the audit trail of the platform keeps it'),
      option('--dry-run', 'only say which clusters would be upgraded when'),
    ],
    run: (_, flags: actions.StartFlags) => load().start(terminal, flags),
  });
  leaf(upgrade, {
    usage: 'list',
    about: 'List the fleet upgrades, newest first',
    examples: ['quorate fleet upgrade list --tenant platform'],
    run: (_, flags: SessionFlags) => load().list(terminal, flags),
  }).alias('ls');
  leaf(upgrade, {
    usage: 'get <upgrade>',
    about: 'Say where a fleet upgrade stands',
    examples: [`quorate fleet upgrade get ${ID} --tenant platform`],
    run: ([id = ''], flags: SessionFlags) => load().get(terminal, id, flags),
  });
  leaf(upgrade, {
    usage: 'clusters <upgrade>',
    about: 'List its clusters in the order of their turns',
    examples: [`quorate fleet upgrade clusters ${ID} --state Failed --tenant platform`],
    options: [option('--state <name>', 'Waiting, Upgrading, Done, Failed or Skipped')],
    run: ([id = ''], flags: Parameters<typeof actions.clusters>[2]) => load().clusters(terminal, id, flags),
  });
  for (const [verb, about] of [
    ['pause', 'Let the clusters in flight finish, and begin with no other'],
    ['resume', 'Let it go on, also after a failure has halted it'],
    ['abort', 'Let the clusters in flight finish; all others stay as they are'],
  ] as const) {
    leaf(upgrade, {
      usage: `${verb} <upgrade>`,
      about,
      examples: [`quorate fleet upgrade ${verb} ${ID} --tenant platform`],
      run: ([id = ''], flags: SessionFlags) => load().turn(terminal, id, verb, flags),
    });
  }
}
