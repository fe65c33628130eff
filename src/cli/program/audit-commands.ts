import type { Command } from 'commander';
import type * as actions from '../commands/audit/audit-actions';
import type { SessionFlags } from '../commands/session';
import { group, leaf, option, type ProgramContext } from './declare-leaf';

type VerifyFlags = Parameters<typeof actions.verify>[1];

export function declareAuditCommands(program: Command, { terminal }: ProgramContext): void {
  const load = (): typeof actions => require('../commands/audit/audit-actions') as typeof actions;
  const audit = group(program, 'audit', 'The audit trail: list, export, verify');
  leaf(audit, {
    usage: 'list',
    about: 'List who did what, newest first',
    examples: [
      'quorate audit list --action token.create --from 2026-12-01T00:00:00Z',
      'quorate audit list --outcome denied --follow',
    ],
    options: [
      option('--from <time>', 'not before'),
      option('--to <time>', 'before'),
      option('--actor <actor>', 'for instance token:ci'),
      option('--action <action>', 'for instance cluster.create'),
      option('--object <object>', 'for instance cluster/shop'),
      option('--outcome <outcome>', 'allowed, denied or failed'),
      option('--limit <rows>', 'at most so many', '50'),
      option('--follow', 'go on with what comes, oldest first, a line for each'),
    ],
    run: (_, flags: actions.AuditListFlags) => load().list(terminal, flags),
  }).alias('ls');
  leaf(audit, {
    usage: 'export',
    about: 'Print the whole trail as JSON lines, oldest row first',
    examples: ['quorate audit export > trail.jsonl'],
    run: (_, flags: SessionFlags) => load().exportTrail(terminal, flags),
  });
  leaf(audit, {
    usage: 'verify',
    about: 'Check that nobody changed, removed or cut off a row',
    examples: [
      'quorate audit verify',
      'quorate audit verify --file trail.jsonl',
      'quorate audit verify --file trail.jsonl --offline',
    ],
    options: [
      option('--file <export>', 'check this export, and that its end is still in the trail of the server'),
      option('--offline', 'check the export alone'),
    ],
    run: (_, flags: VerifyFlags) => load().verify(terminal, flags),
  });
}
