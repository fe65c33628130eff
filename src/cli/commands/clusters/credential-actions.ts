import path from 'node:path';
import { CliError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import { quickstartPath } from '../../config/quickstart';
import { execKubeconfig } from './exec-kubeconfig';
import { mergeKubeconfig } from './merge-kubeconfig';
import { writeCredentialFile, type HandedOut } from './write-credential-file';
import { secondsFlag, type Session } from '../session';

export interface CredentialFlags {
  readonly file?: string;
  readonly ttl: string;
}

const LONGEST = '24h';
/** The shortest certificate lifetime that the server allows. `--exec` requests it, and discards the certificate. */
const UNUSED_SECONDS = 60;

const LIST_NODES = 'get nodes';

const kubectl = (file: string | undefined, command: string): string =>
  file === undefined ? `kubectl ${command}` : `kubectl --kubeconfig ${file} ${command}`;

const FILES = {
  kubeconfig: {
    kind: 'kubeconfig',
    namesIn: (document) =>
      ((document as { clusters?: { name: string }[] }).clusters ?? []).map((cluster) => cluster.name),
    next: (file) => kubectl(file, LIST_NODES),
  },
  talosconfig: {
    kind: 'talosconfig',
    namesIn: (document) => Object.keys((document as { contexts?: object }).contexts ?? {}),
    next: (file) => `talosctl --talosconfig ${file} --nodes MACHINE version`,
  },
} satisfies Record<string, Omit<HandedOut, 'text' | 'expiresAt'>>;

export async function kubeconfig(
  session: Session,
  name: string,
  flags: CredentialFlags & {
    readonly exec?: boolean;
    readonly merge?: boolean;
    readonly breakGlass?: boolean;
  },
): Promise<void> {
  const { merge = false, breakGlass = false } = flags;
  const renews = merge || flags.exec === true;
  if (renews && breakGlass) {
    throw new CliError('a break-glass kubeconfig does not renew', {
      exitCode: EXIT.usage,
      next: `quorate cluster kubeconfig ${name} --break-glass --file ${name}.kubeconfig`,
    });
  }
  const ttlSeconds = secondsFlag('--ttl', flags.ttl, LONGEST);
  const target = await session.api.target();
  const issued = await session.api.post('clusters/{cluster}/kubeconfig', {
    cluster: name,
    body: {
      ttlSeconds: renews ? UNUSED_SECONDS : ttlSeconds,
      ...(breakGlass && { breakGlass }),
    },
  });
  const dataDir = path.dirname(quickstartPath(session.terminal));
  const text = renews
    ? await execKubeconfig(issued.kubeconfig, {
        cluster: name,
        target,
        dataDir,
        searchPath: session.terminal.env['PATH'] ?? '',
      })
    : issued.kubeconfig;
  // A guest may not list nodes, but every user may ask for their own rights.
  const firstCommand = issued.guest ? 'auth can-i --list --namespace NAMESPACE' : LIST_NODES;
  if (merge) {
    await mergeKubeconfig(session.terminal, text, {
      file: flags.file,
      name: `quorate-${target.tenant}-${name}`,
      endpoint: target.endpoint,
    });
    session.terminal.err(`Next: ${kubectl(flags.file, firstCommand)}\n`);
    return;
  }
  await writeCredentialFile(session.terminal, flags.file, {
    text,
    expiresAt: renews ? undefined : issued.expiresAt,
    warning: renews ? undefined : issued.warning,
    ...FILES.kubeconfig,
    next: (file) => kubectl(file, firstCommand),
  });
}

export async function talosconfig(session: Session, name: string, flags: CredentialFlags): Promise<void> {
  const ttlSeconds = secondsFlag('--ttl', flags.ttl, LONGEST);
  const issued = await session.api.post('clusters/{cluster}/talosconfig', {
    cluster: name,
    body: { ttlSeconds },
  });
  await writeCredentialFile(session.terminal, flags.file, {
    text: issued.talosconfig,
    expiresAt: issued.expiresAt,
    warning: issued.warning,
    ...FILES.talosconfig,
  });
}

export const forSupport =
  (kind: keyof typeof FILES) =>
  async (session: Session, cluster: string, { file }: CredentialFlags): Promise<void> => {
    const issued = await session.api.post(`clusters/{cluster}/support/${kind}`, { cluster });
    const text = 'kubeconfig' in issued ? issued.kubeconfig : issued.talosconfig;
    await writeCredentialFile(session.terminal, file, { ...FILES[kind], text, expiresAt: issued.expiresAt });
  };
