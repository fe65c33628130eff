import { Option, type Command } from 'commander';
import type * as breakers from '../commands/remediation/breaker-actions';
import type * as jobs from '../commands/installation/job-actions';
import type * as actions from '../commands/installation/platform-actions';
import type * as standbys from '../commands/standbys/standby-actions';
import { group, leaf, required, option } from './declare-leaf';

export function declarePlatformCommands(program: Command): void {
  const load = (): typeof actions => require('../commands/installation/platform-actions') as typeof actions;
  const platform = group(program, 'platform', 'Installation settings and change freezes');
  leaf(platform, {
    usage: 'status',
    about: 'Show whether changes are frozen, since when, and why',
    examples: ['quorate platform status'],
    run: () => load().status,
  });
  leaf(platform, {
    usage: 'show',
    about: 'Operators only: show effective settings, encryption key status and the latest platform backup',
    examples: ['quorate platform show'],
    asOperator: true,
    run: () => load().show,
  });
  leaf(platform, {
    usage: 'jobs',
    about: 'Operators only: show the queues and periodic jobs, with their backlog, last run and last failure',
    examples: ['quorate platform jobs'],
    asOperator: true,
    run: () => (require('../commands/installation/job-actions') as typeof jobs).list,
  });
  leaf(platform, {
    usage: 'freeze',
    about: 'Operators only: block all tenant changes and start no new steps on any cluster',
    examples: ['quorate platform freeze --reason "storage migration"'],
    options: [required('--reason <text>', 'reason, visible to all tenants')],
    asOperator: true,
    run: () => load().freeze,
  });
  leaf(platform, {
    usage: 'unfreeze',
    about: 'Operators only: lift the change freeze',
    examples: ['quorate platform unfreeze'],
    asOperator: true,
    run: () => load().unfreeze,
  });
  declareStandbyCommands(platform);
  const loadBreakers = (): typeof breakers =>
    require('../commands/remediation/breaker-actions') as typeof breakers;
  leaf(platform, {
    usage: 'breakers',
    about: 'Operators only: list the circuit breakers that pause automatic remediation',
    examples: ['quorate platform breakers'],
    asOperator: true,
    run: () => loadBreakers().list,
  });
  leaf(platform, {
    usage: 'release-breakers',
    about: 'Operators only: resume automatic repair and replacement of machines',
    examples: ['quorate platform release-breakers --reason "rack 4 is lost"'],
    options: [
      required('--reason <text>', 'recorded in the audit log'),
      new Option('--id <id>', 'release only this breaker'),
    ],
    asOperator: true,
    run: () => loadBreakers().release,
  });
}

function declareStandbyCommands(platform: Command): void {
  const load = (): typeof standbys => require('../commands/standbys/standby-actions') as typeof standbys;
  const standby = group(platform, 'standby', 'Operators only: keep control planes ready for new clusters');
  leaf(standby, {
    usage: 'list',
    about: 'List the standby pools with their hits, misses and idle resources',
    examples: ['quorate platform standby list'],
    asOperator: true,
    run: () => load().list,
  }).alias('ls');
  leaf(standby, {
    usage: 'set',
    about: 'Set how many standbys to keep for a size, a provider and versions',
    examples: ['quorate platform standby set --size xs --count 2'],
    options: [
      required('--size <name>', 'control-plane size'),
      required('--count <count>', 'standbys to keep; 0 removes the pool'),
      option('--provider <name>', 'provider as templates name it; "default" if omitted'),
      option('--talos <version>', "Talos version or minor version (default: the starter templates')"),
      option('--kubernetes <version>', "Kubernetes version or minor version (default: the installation's)"),
    ],
    asOperator: true,
    run: () => load().set,
  });
  leaf(standby, {
    usage: 'force-delete <standby> <machine>',
    about: "Stop waiting for a provider to destroy a standby's machine; it may still exist",
    examples: ['quorate platform standby force-delete STANDBY MACHINE --reason "rack is gone for good"'],
    options: [
      required('--reason <text>', 'reason, recorded in the audit log'),
      option('--destroy', 'have the provider delete the VM by its ID, which may have been reused'),
      option('--confirm <name>', 'confirm --destroy with the machine name instead of a prompt'),
    ],
    asOperator: true,
    run: () => load().forceDelete,
  });
}
