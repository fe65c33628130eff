import { Option, type Command } from 'commander';
import type * as actions from '../commands/fleet/release-actions';
import type { SessionFlags } from '../commands/session';
import { group, leaf, option, required, type ProgramContext } from './declare-leaf';

export function declareReleaseCommands(program: Command, { terminal }: ProgramContext): void {
  const load = (): typeof actions => require('../commands/fleet/release-actions') as typeof actions;
  const release = group(
    program,
    'release',
    'Releases of Talos: list, withdraw, restore, and the policy of versions',
  );
  leaf(release, {
    usage: 'list',
    about: 'List the releases that are known, newest first',
    examples: ['quorate release list'],
    run: (_, flags: SessionFlags) => load().list(terminal, flags),
  }).alias('ls');
  leaf(release, {
    usage: 'withdraw <version>',
    about: 'Offer a release to nobody any more; clusters that run it stay as they are',
    examples: ['quorate release withdraw 1.13.8 --reason "etcd loses writes" --use 1.13.9 --tenant platform'],
    options: [
      required('--reason <text>', 'what is wrong with it; tenants read it'),
      required('--use <version>', 'the release to use instead'),
    ],
    run: ([version = ''], flags: Parameters<typeof actions.withdraw>[2]) =>
      load().withdraw(terminal, version, flags),
  });
  leaf(release, {
    usage: 'restore <version>',
    about: 'Take the withdrawal of a release back',
    examples: ['quorate release restore 1.13.8 --tenant platform'],
    run: ([version = ''], flags: SessionFlags) => load().restore(terminal, version, flags),
  });
  leaf(release, {
    usage: 'policy [scope]',
    about: 'Show which versions of Talos are allowed; with a field, set it',
    examples: [
      'quorate release policy --tenant platform',
      'quorate release policy --end-of-support refuse --grace-days 60 --tenant platform',
      'quorate release policy tenant/acme --only 1.13.9,1.14.0 --tenant platform',
      'quorate release policy tier/xl --managed-minimum "" --tenant platform',
    ],
    options: [
      option('--managed-minimum <version>', 'lowest Talos of a managed cluster; "" as the wider policy says'),
      option('--general-minimum <version>', "lowest Talos of a new cluster of a tenant's own machines"),
      new Option('--prereleases <word>', 'whether they are offered').choices(['allow', 'refuse', '']),
      option('--end-of-support <word>', 'warn or refuse, when the community no longer supports a minor'),
      option('--grace-days <number>', 'after the release of the next minor, until that holds'),
      option('--only <versions>', 'only these are offered, with commas in between'),
    ],
    run: ([scope = 'installation'], flags: actions.PolicyFlags) => load().policy(terminal, scope, flags),
  });
}
