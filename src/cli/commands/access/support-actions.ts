import type { SupportConsent, SupportSession } from '../../api/api-types';
import { usageError } from '../../cli-error';
import { readConfigFile, writeConfigFile } from '../../config/config-file';
import { printList, printOne } from '../../output/print-result';
import { supportConsentShape, supportSessionShape } from '../../output/shapes';
import type { Terminal } from '../../terminal/terminal';
import { durationFlag, namesFlag, openSession, secondsFlag, type SessionFlags } from '../session';

interface ReasonFlags extends SessionFlags {
  readonly cluster: string;
  readonly reason: string;
}

const pathOf = (id: string): string => `support-sessions/${encodeURIComponent(id)}`;

/** Saves a support session's token in a separate context, so that an operator does not act in a tenant by mistake. */
export async function open(
  terminal: Terminal,
  flags: ReasonFlags & { readonly ttl?: string },
): Promise<void> {
  const ttlSeconds = flags.ttl === undefined ? undefined : secondsFlag('--ttl', flags.ttl, '8h');
  const { api, format, now } = await openSession(terminal, { ...flags, asOperator: true });
  const body = {
    clusters: namesFlag(flags.cluster),
    reason: flags.reason,
    ...(ttlSeconds === undefined ? {} : { ttlSeconds }),
  };
  const { token, ...session } = await api.post<SupportSession & { token: string }>(
    api.inTenant('support-sessions'),
    body,
  );
  const { endpoint, tenant } = api.target;
  const name = `support-${tenant}`;
  const config = await readConfigFile(terminal);
  const others = config.contexts.filter((context) => context.name !== name);
  await writeConfigFile(terminal, {
    ...config,
    contexts: [...others, { name, endpoint, tenant, token }],
  });
  await printOne(terminal, format, session, supportSessionShape(now));
  terminal.err(
    `The tenant can see this session, and its requests are recorded in the audit log.\nNext: quorate cluster list --context ${name}\n`,
  );
}

export async function list(terminal: Terminal, flags: SessionFlags): Promise<void> {
  const { api, format, now } = await openSession(terminal, flags);
  const sessions = await api.list<SupportSession>(api.inTenant('support-sessions'), {}, 100);
  await printList(terminal, format, sessions, supportSessionShape(now));
}

export async function elevate(terminal: Terminal, id: string, flags: ReasonFlags): Promise<void> {
  const { api, format, now } = await openSession(terminal, { ...flags, asOperator: true });
  const body = { clusters: namesFlag(flags.cluster), reason: flags.reason };
  const session = await api.post<SupportSession>(api.inTenant(`${pathOf(id)}:elevate`), body);
  await printOne(terminal, format, session, supportSessionShape(now));
}

export async function end(terminal: Terminal, id: string, flags: SessionFlags): Promise<void> {
  const { api } = await openSession(terminal, flags);
  await api.delete(api.inTenant(pathOf(id)));
  terminal.err(`Ended the support session ${id}\n`);
}

export async function allow(
  terminal: Terminal,
  flags: SessionFlags & { readonly for?: string },
): Promise<void> {
  const until =
    flags.for === undefined ? undefined : new Date(terminal.now() + durationFlag('--for', flags.for));
  if (until !== undefined && Number.isNaN(until.getTime())) {
    throw usageError(
      `--for ${flags.for ?? ''} is too long`,
      'omit --for to allow access until you run quorate support disallow',
    );
  }
  const { api, format } = await openSession(terminal, flags);
  const body = until === undefined ? {} : { until: until.toISOString() };
  const consent = await api.put<SupportConsent>(api.inTenant('support-consent'), body);
  await printOne(terminal, format, consent, supportConsentShape);
}

export async function disallow(terminal: Terminal, flags: SessionFlags): Promise<void> {
  const { api } = await openSession(terminal, flags);
  await api.delete(api.inTenant('support-consent'));
  terminal.err(
    'Revoked support consent and ended all sessions. Support can still open sessions for managed clusters.\n',
  );
}
