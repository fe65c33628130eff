import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { ApiError } from '../../api/read-problem';
import { CliError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import type { Session } from '../session';

interface BundleFlags {
  readonly cluster?: string;
  readonly file?: string;
}

export async function write({ api, terminal }: Session, { cluster, file }: BundleFlags): Promise<void> {
  const bundle =
    cluster === undefined
      ? await api.get('/installation/support-bundle').catch(suggestCluster)
      : await api.get('clusters/{cluster}/support-bundle', { cluster });
  const text = `${JSON.stringify(bundle, null, 2)}\n`;
  if (file === '-') {
    terminal.out(text);
  } else {
    // The name has no name of the tenant's, because an attachment shows it.
    const name = file ?? `quorate-bundle-${bundle.createdAt.replaceAll(/\D/g, '').slice(0, 14)}.json`;
    save(path.resolve(terminal.cwd, name), text);
    terminal.err(`Wrote ${name}\n`);
  }
  if (bundle.failed.length > 0) {
    terminal.err(`The server could not read these sections: ${bundle.failed.join(', ')}\n`);
  }
  terminal.err(
    'Names, addresses and messages are replaced by placeholders. Read the bundle before you share it: attachments on GitHub are public.\n',
  );
}

/** A tenant or a support session that is refused the installation's bundle most likely wants a cluster's. */
function suggestCluster(error: unknown): never {
  if (error instanceof ApiError && error.problem.code === 'FORBIDDEN') {
    const help = `For a cluster's bundle, run quorate support bundle --cluster NAME. The installation's needs the role platform-support or platform-admin.`;
    throw new ApiError(error.status, { ...error.problem, help });
  }
  throw error;
}

function save(file: string, text: string): void {
  try {
    writeFileSync(file, text, { mode: 0o600, flag: 'wx' });
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw new CliError(code === 'EEXIST' ? `${file} already exists` : `cannot write ${file}: ${message}`, {
      exitCode: code === 'EEXIST' ? EXIT.conflict : EXIT.failed,
      next: 'choose another --file',
    });
  }
}
