import { z } from 'zod';
import { describeTransfer, isReportCurrent, TRANSFER_PHASES } from '../../domain/backups/transfer-progress';
import { Bytes } from '../../platform/http/names';
import type { StoredBackup } from './cluster-rows';

export const TransferView = z
  .strictObject({
    phase: z
      .enum(TRANSFER_PHASES)
      .describe('A backup has snapshot and verify, and a restore read and upload.'),
    bytes: Bytes.describe('The bytes of this phase so far.'),
    message: z.string(),
  })
  .meta({ id: 'Transfer' })
  .nullable()
  .describe('The progress of a backup or a restore that has run for more than a few seconds.');

export function presentTransfer(backup: StoredBackup | null): z.output<typeof TransferView> {
  const now = new Date();
  const found = [backup?.restoreTransfer, backup?.transfer].find(
    (report) => report !== undefined && isReportCurrent(new Date(report.at), now),
  );
  return found === undefined
    ? null
    : { phase: found.phase, bytes: found.bytes, message: describeTransfer(found) };
}
