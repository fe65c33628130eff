import { usageError } from '../../cli-error';
import { readConfigFile, writeConfigFile } from '../../config/config-file';
import { printList, printOne } from '../../output/print-result';
import { supportConsentShape, supportSessionShape } from '../../output/shapes';
import { durationFlag, namesFlag, secondsFlag, type Session } from '../session';

interface ReasonFlags {
  readonly cluster: string;
  readonly reason: string;
}

/** Saves a support session's token in a separate context, so that an operator does not act in a tenant by mistake. */
export async function open(session: Session, flags: ReasonFlags & { readonly ttl?: string }): Promise<void> {
  const { terminal, api, now } = session;
  const ttlSeconds = flags.ttl === undefined ? undefined : secondsFlag('--ttl', flags.ttl, '8h');
  const body = {
    clusters: namesFlag(flags.cluster),
    reason: flags.reason,
    ...(ttlSeconds === undefined ? {} : { ttlSeconds }),
  };
  const { token, ...opened } = await api.post('support-sessions', { body });
  const { endpoint, tenant } = await api.target();
  const name = `support-${tenant}`;
  const config = await readConfigFile(terminal);
  const others = config.contexts.filter((context) => context.name !== name);
  await writeConfigFile(terminal, {
    ...config,
    contexts: [...others, { name, endpoint, tenant, token }],
  });
  await printOne(session, opened, supportSessionShape(now));
  if (Date.parse(opened.expiresAt) - Date.parse(opened.openedAt) < (ttlSeconds ?? 0) * 1000) {
    terminal.err(
      `Warning: The session ends at ${opened.expiresAt}, earlier than requested, because your login, your token or the tenant's consent ends then.\n`,
    );
  }
  terminal.err(
    `The tenant can see this session, and its requests are recorded in the audit log.\nNext: quorate cluster list --context ${name}\n`,
  );
}

export async function list(session: Session): Promise<void> {
  const sessions = await session.api.list('support-sessions');
  await printList(session, sessions, supportSessionShape(session.now));
}

export async function elevate(session: Session, id: string, flags: ReasonFlags): Promise<void> {
  const body = { clusters: namesFlag(flags.cluster), reason: flags.reason };
  const opened = await session.api.post('support-sessions/{session}:elevate', { session: id, body });
  await printOne(session, opened, supportSessionShape(session.now));
}

export async function end({ terminal, api }: Session, id: string): Promise<void> {
  await api.delete('support-sessions/{session}', { session: id });
  terminal.err(`Ended the support session ${id}\n`);
}

export async function allow(session: Session, flags: { readonly for?: string }): Promise<void> {
  const until =
    flags.for === undefined ? undefined : new Date(session.terminal.now() + durationFlag('--for', flags.for));
  if (until !== undefined && Number.isNaN(until.getTime())) {
    throw usageError(
      `--for ${flags.for ?? ''} is too long`,
      'omit --for to allow access until you run quorate support disallow',
    );
  }
  const body = until === undefined ? {} : { until: until.toISOString() };
  const consent = await session.api.put('support-consent', { body });
  await printOne(session, consent, supportConsentShape);
}

export async function disallow({ terminal, api }: Session): Promise<void> {
  await api.delete('support-consent');
  terminal.err(
    'Revoked support consent and ended all sessions. Support can still open sessions for managed clusters.\n',
  );
}
