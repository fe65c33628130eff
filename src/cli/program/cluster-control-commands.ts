import type { Command, Option } from 'commander';
import type * as actions from '../commands/clusters/cluster-control-actions';
import type { SessionFlags } from '../commands/session';
import { leaf, option, required, type ProgramContext } from './declare-leaf';
import { CONFIRM, WAIT } from './template-commands';

type RotateFlags = Parameters<(typeof actions)['rotateCa']>[2];

const load = (): typeof actions => require('../commands/clusters/cluster-control-actions') as typeof actions;
export const REASON = (): Option => required('--reason <text>', 'why; explain and the audit trail show it');

export const DRY_RUN = (): Option => option('--dry-run', 'say what would happen, and change nothing');

/** The commands of `quorate cluster` that hold what would be done to one. */
export function declareClusterControlCommands(cluster: Command, { terminal }: ProgramContext): void {
  leaf(cluster, {
    usage: 'pause <name>',
    about: 'Hold everything that would be done to a cluster, its deletion included',
    examples: ['quorate cluster pause shop --reason "audit until Friday"'],
    options: [REASON()],
    run: ([name = ''], flags: actions.ReasonFlags) => load().pause(terminal, name, flags),
  });
  leaf(cluster, {
    usage: 'resume <name>',
    about: 'Let a paused cluster go on',
    examples: ['quorate cluster resume shop', 'quorate cluster resume shop --dry-run'],
    options: [DRY_RUN()],
    run: ([name = ''], flags: SessionFlags) => load().resume(terminal, name, flags),
  });
  leaf(cluster, {
    usage: 'rotate-ca <name>',
    about: 'Replace the certificate authorities, so that every kubeconfig made before is refused',
    examples: [
      'quorate cluster rotate-ca shop --reason "a kubeconfig leaked" --wait',
      'quorate cluster rotate-ca shop --reason "once a year" --grace 1d',
    ],
    options: [
      REASON(),
      option(
        '--grace <duration>',
        'time to fetch new kubeconfigs before the switch; does not cover pods (default: none)',
      ),
      ...CONFIRM(),
      ...WAIT(),
    ],
    run: ([name = ''], flags: RotateFlags) => load().rotateCa(terminal, name, flags),
  });
}

export function declareUpgradeControlCommands(cluster: Command, { terminal }: ProgramContext): void {
  leaf(cluster, {
    usage: 'upgrade-status <name>',
    about: 'Show where upgrades and reboots of a cluster stand, and who holds them',
    examples: ['quorate cluster upgrade-status shop'],
    run: ([name = ''], flags: SessionFlags) => load().upgradeStatus(terminal, name, flags),
  });
  leaf(cluster, {
    usage: 'pause-upgrade <name>',
    about: 'Let the machine in flight finish, and begin with no other until it is resumed',
    examples: ['quorate cluster pause-upgrade shop --reason "sale"'],
    options: [REASON()],
    run: ([name = ''], flags: actions.ReasonFlags) => load().pauseUpgrade(terminal, name, flags),
  });
  leaf(cluster, {
    usage: 'resume-upgrade <name>',
    about: 'Let paused upgrades and reboots go on',
    examples: ['quorate cluster resume-upgrade shop'],
    run: ([name = ''], flags: SessionFlags) => load().resumeUpgrade(terminal, name, flags),
  });
  leaf(cluster, {
    usage: 'abort-upgrade <name>',
    about: 'Let the machine in flight finish, and leave the others as they are',
    examples: ['quorate cluster abort-upgrade shop --reason "wrong version"'],
    options: [REASON()],
    run: ([name = ''], flags: actions.ReasonFlags) => load().abortUpgrade(terminal, name, flags),
  });
}
