/**
 * `platform accept-loss`: keeps a database that has lost changes, instead of restoring it. The backup and the journal
 * that have those changes then expire as usual.
 */
import { describeLoss } from '../../domain/backups/database-loss';
import { ConfigError } from '../../platform/config/config';
import { newId } from '../../platform/ids';
import { backUpPlatform } from '../../reconcile/backup/platform-backups';
import { findEtcdBackups } from '../../infrastructure/prisma/platform-backups/find-etcd-backups';
import type { OpenPlatform } from './open-platform';
import { confirmDiscard, findOutdatedDatabase, listDiscarded } from './preview-discard';

export interface AcceptOptions {
  readonly confirm?: string;
  readonly reason?: string;
}

export async function acceptLoss(
  open: OpenPlatform,
  { confirm, reason = '' }: AcceptOptions,
  say: (line: string) => void,
): Promise<void> {
  const outdated = await findOutdatedDatabase(open);
  if (outdated === undefined) {
    say('The database has no loss to accept.');
    return;
  }
  if (confirm !== undefined && reason.trim() === '') {
    throw new ConfigError('give a reason for the audit log: --reason TEXT');
  }
  const { loss, timeline } = outdated;
  const parts = open.backups();
  say(`${describeLoss(loss)}.`);
  const lines = await listDiscarded(parts.archive, {
    kept: timeline,
    discarded: [loss.timeline],
    since: loss.since,
  });
  confirmDiscard(lines, { command: 'accept-loss --reason "..."', given: confirm, say });
  await findEtcdBackups(open.etcdBackups(), say);
  const detail = { reason, since: loss.since.toISOString(), until: loss.until.toISOString() };
  await open.inPlatformTenant((tx) =>
    open.audit.allowed(
      tx,
      { actor: 'quorate-admin', requestId: newId() },
      'platform.accept-loss',
      'platform',
      detail,
    ),
  );
  await open.journalChecks.acceptLoss();
  // Until this backup exists, a restore offers the abandoned timeline.
  say(`Accepted the loss, and took backup ${await backUpPlatform(parts)}.`);
  say("Wait a minute or two for the agents' inventories. Then run:");
  say('  quorate-admin platform clusters');
  say('  quorate-admin platform release --reason "..."');
}
