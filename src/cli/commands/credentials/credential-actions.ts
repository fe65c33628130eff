import path from 'node:path';
import { CliError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import { quickstartPath } from '../../config/quickstart';
import type { Terminal } from '../../terminal/terminal';
import { clusterPath } from '../clusters/cluster-path';
import { execKubeconfig } from './exec-kubeconfig';
import { mergeKubeconfig } from './merge-kubeconfig';
import { writeCredentialFile, type HandedOut } from './write-credential-file';
import type { IssuedKubeconfig } from './kubernetes-credential';
import { openSession, secondsFlag, type SessionFlags } from '../session';

export interface CredentialFlags extends SessionFlags {
  readonly file?: string;
  readonly ttl: string;
}

const LONGEST = '24h';
/** The shortest certificate lifetime that the server allows. `--exec` requests it, and discards the certificate. */
const UNUSED_SECONDS = 60;

const FILES = {
  kubeconfig: {
    kind: 'kubeconfig',
    namesIn: (document) =>
      ((document as { clusters?: { name: string }[] }).clusters ?? []).map((cluster) => cluster.name),
    next: (file) => `kubectl --kubeconfig ${file} get nodes`,
  },
  talosconfig: {
    kind: 'talosconfig',
    namesIn: (document) => Object.keys((document as { contexts?: object }).contexts ?? {}),
    next: (file) => `talosctl --talosconfig ${file} --nodes MACHINE version`,
  },
} satisfies Record<string, Omit<HandedOut, 'text' | 'expiresAt'>>;

export async function kubeconfig(
  terminal: Terminal,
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
  const session = await openSession(terminal, flags);
  const { target } = session.api;
  const issued = await session.api.post<IssuedKubeconfig>(clusterPath(session, name, '/kubeconfig'), {
    ttlSeconds: renews ? UNUSED_SECONDS : ttlSeconds,
    ...(breakGlass && { breakGlass }),
  });
  const dataDir = path.dirname(quickstartPath(terminal));
  const text = renews
    ? await execKubeconfig(issued.kubeconfig, { cluster: name, target, dataDir })
    : issued.kubeconfig;
  if (merge) {
    mergeKubeconfig(terminal, text, {
      file: flags.file,
      name: `quorate-${target.tenant}-${name}`,
      endpoint: target.endpoint,
    });
    return;
  }
  await writeCredentialFile(terminal, flags.file, {
    text,
    expiresAt: renews ? undefined : issued.expiresAt,
    ...FILES.kubeconfig,
  });
}

export async function talosconfig(terminal: Terminal, name: string, flags: CredentialFlags): Promise<void> {
  const ttlSeconds = secondsFlag('--ttl', flags.ttl, LONGEST);
  const session = await openSession(terminal, flags);
  const issued = await session.api.post<{ talosconfig: string; expiresAt: string }>(
    clusterPath(session, name, '/talosconfig'),
    { ttlSeconds },
  );
  await writeCredentialFile(terminal, flags.file, {
    text: issued.talosconfig,
    expiresAt: issued.expiresAt,
    ...FILES.talosconfig,
  });
}

export async function forSupport(
  terminal: Terminal,
  kind: keyof typeof FILES,
  name: string,
  flags: Omit<CredentialFlags, 'ttl'>,
): Promise<void> {
  const session = await openSession(terminal, flags);
  const issued = await session.api.post<Record<typeof kind | 'expiresAt', string>>(
    clusterPath(session, name, `/support/${kind}`),
    {},
  );
  await writeCredentialFile(terminal, flags.file, {
    ...FILES[kind],
    text: issued[kind],
    expiresAt: issued.expiresAt,
  });
}
