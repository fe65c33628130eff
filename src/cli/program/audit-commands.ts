import type { Command } from 'commander';
import type * as actions from '../commands/audit/audit-actions';
import { group, leaf, option } from './declare-leaf';

export function declareAuditCommands(program: Command): void {
  const load = (): typeof actions => require('../commands/audit/audit-actions') as typeof actions;
  const audit = group(program, 'audit', 'List, export and verify the audit log');
  leaf(audit, {
    usage: 'list',
    about: 'List audit log entries, newest first',
    examples: [
      'quorate audit list --action token.create --from 2026-12-01T00:00:00Z',
      'quorate audit list --only changes -o wide',
      'quorate audit list --outcome denied --follow',
    ],
    options: [
      option('--from <time>', 'only entries from this time onward'),
      option('--to <time>', 'before'),
      option('--actor <actor>', 'for example token:ci, or a name that whoami shows'),
      option('--action <action>', 'for example cluster.create'),
      option('--object <object>', 'for example cluster/shop'),
      option('--outcome <outcome>', 'allowed, denied or failed'),
      option('--only <kind>', 'changes, which include denials, or reads'),
      option('--session <id>', 'only the entries of this support session'),
      option('--limit <rows>', 'maximum number of entries', '50'),
      option('--follow', 'stream new entries, oldest first, one per line'),
    ],
    run: () => load().list,
  }).alias('ls');
  leaf(audit, {
    usage: 'export',
    about: 'Print the full audit log as JSON lines, oldest first',
    examples: ['quorate audit export > trail.jsonl'],
    run: () => load().exportTrail,
  });
  leaf(audit, {
    usage: 'verify',
    about: 'Verify that the audit log was not modified or truncated',
    examples: [
      'quorate audit verify',
      'quorate audit verify --file trail.jsonl',
      'quorate audit verify --file trail.jsonl --offline',
    ],
    options: [
      option('--file <export>', 'verify this export and compare its last entry with the server'),
      option('--offline', 'verify only the export'),
    ],
    run: () => load().verify,
  });
}
