import path from 'node:path';
import { quickstartPath } from '../../config/quickstart';
import type { Terminal } from '../../terminal/terminal';
import { clusterPath } from '../clusters/cluster-path';
import { execKubeconfig } from './exec-kubeconfig';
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
  flags: CredentialFlags & { readonly exec?: boolean },
): Promise<void> {
  const ttlSeconds = secondsFlag('--ttl', flags.ttl, LONGEST);
  const session = await openSession(terminal, flags);
  const { target } = session.api;
  const issued = await session.api.post<IssuedKubeconfig>(clusterPath(session, name, '/kubeconfig'), {
    ttlSeconds: flags.exec === true ? UNUSED_SECONDS : ttlSeconds,
  });
  const dataDir = path.dirname(quickstartPath(terminal));
  await writeCredentialFile(terminal, flags.file, {
    ...(flags.exec === true
      ? {
          text: await execKubeconfig(issued.kubeconfig, { cluster: name, target, dataDir }),
          expiresAt: undefined,
        }
      : { text: issued.kubeconfig, expiresAt: issued.expiresAt }),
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
