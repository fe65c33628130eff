/** Opens the backup store of an installation of an earlier release, in `test/fixtures/release-*`. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { DirectoryBackupStore } from '../../src/infrastructure/backup/directory-backup-store';
import { WrappingKey } from '../../src/infrastructure/secrets/envelope';
import { AuditArchive } from '../../src/reconcile/backup/audit-archive';
import { JournalArchive } from '../../src/reconcile/backup/journal-archive';
import { PlatformArchive } from '../../src/reconcile/backup/platform-archive';
import { readHead, readLines, type RecordLine } from '../../src/reconcile/backup/platform-records-format';

export type Row = Readonly<Record<string, unknown>>;

export interface ReleasedFixture {
  readonly dir: string;
  readonly token: string;
  readonly operatorToken: string;
  readonly settings: { readonly SECRETS_KEY: string; readonly BACKUP_DIR: string };
  readonly store: DirectoryBackupStore;
  readonly key: WrappingKey;
  readonly archive: PlatformArchive;
}

export function openFixture(release: string): ReleasedFixture {
  const dir = path.resolve(__dirname, `../fixtures/release-${release}`);
  const { secretsKey, ...tokens } = JSON.parse(readFileSync(path.join(dir, 'installation.json'), 'utf8')) as {
    secretsKey: string;
    token: string;
    operatorToken: string;
  };
  const settings = { SECRETS_KEY: secretsKey, BACKUP_DIR: path.join(dir, 'backups') };
  const store = new DirectoryBackupStore(settings.BACKUP_DIR);
  const key = new WrappingKey(Buffer.from(secretsKey, 'base64'));
  return { ...tokens, dir, settings, store, key, archive: new PlatformArchive(store, [key]) };
}

async function* linesOf({ archive }: ReleasedFixture): AsyncGenerator<RecordLine> {
  const lines = readLines(archive.read((await archive.list())[0]?.id ?? ''));
  const { journal } = await readHead(lines);
  yield* new AuditArchive(archive).expand(lines, (gap) => {
    throw new Error(gap);
  });
  for await (const entry of journal === undefined ? [] : new JournalArchive(archive).read(journal)) {
    if ('gap' in entry) {
      throw new Error(entry.gap);
    }
    yield* readLines([entry.content]);
  }
}

/** The rows of each table as the release wrote them: those of its platform backup, with the changes in its journal. */
export async function readReleasedRows(fixture: ReleasedFixture): Promise<Map<string, Row[]>> {
  const tables = new Map<string, Row[]>();
  for await (const line of linesOf(fixture)) {
    if ('row' in line) {
      const given = JSON.parse(line.row) as Row;
      const rows = tables.get(line.table) ?? [];
      const differs = (row: Row): boolean =>
        Object.entries(given).some(([name, value]) => row[name] !== value);
      tables.set(line.table, line.is === 'row' ? [...rows, given] : rows.filter(differs));
    }
  }
  return tables;
}
