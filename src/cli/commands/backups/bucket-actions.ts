import { usageError } from '../../cli-error';
import { printForPrograms, printOne } from '../../output/print-result';
import { backupBucketShape } from '../../output/shapes';
import type { BackupBucket } from '../../api/api-types';
import type { Terminal } from '../../terminal/terminal';
import { openSession, type SessionFlags } from '../session';

export interface SetFlags extends SessionFlags {
  readonly endpointUrl: string;
  readonly region: string;
  readonly accessKeyId: string;
  readonly secretStdin?: boolean;
}

interface BucketResponse {
  readonly bucket: BackupBucket | null;
}

const PATH = 'backup-bucket';

export async function show(terminal: Terminal, flags: SessionFlags): Promise<void> {
  const { api, format } = await openSession(terminal, flags);
  const { bucket } = await api.get<BucketResponse>(api.inTenant(PATH));
  if (bucket === null) {
    terminal.err('No bucket configured; backups use platform storage\n');
    return printForPrograms(terminal, format, null);
  }
  await printOne(terminal, format, bucket, backupBucketShape);
}

export async function set(
  terminal: Terminal,
  bucket: string,
  { endpointUrl: endpoint, region, accessKeyId, secretStdin, ...flags }: SetFlags,
): Promise<void> {
  const secretAccessKey = await readSecret(terminal, secretStdin === true);
  const { api, format } = await openSession(terminal, flags);
  const body = { endpoint, region, bucket, accessKeyId, secretAccessKey };
  const answer = await api.put<BucketResponse>(api.inTenant(PATH), body);
  if (answer.bucket !== null) {
    await printOne(terminal, format, answer.bucket, backupBucketShape);
  }
}

export async function remove(terminal: Terminal, flags: SessionFlags): Promise<void> {
  const { api } = await openSession(terminal, flags);
  await api.delete(api.inTenant(PATH));
  terminal.err(
    "New backups use platform storage. Keep the bucket's credentials valid until its backups expire\n",
  );
}

/** A bucket's secret key is never a flag, because flags show in the process list and shell history. */
async function readSecret(terminal: Terminal, fromStdin: boolean): Promise<string> {
  if (!fromStdin && !terminal.stdinIsTty) {
    throw usageError("the bucket's secret key is required", 'pipe it in: --secret-stdin < secret.txt');
  }
  const secret = (
    fromStdin ? String(await terminal.readStdin()) : await terminal.ask('Secret access key: ', true)
  ).trim();
  if (secret === '') {
    throw usageError('the secret key is empty');
  }
  return secret;
}
