import type { Webhook, WebhookDelivery } from '../../api/api-types';
import { CliError, usageError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import { printList, printOne, type ListShape } from '../../output/print-result';
import { decodeText } from '../../template/decode-text';
import type { Terminal } from '../../terminal/terminal';
import { limitFlag, namesFlag, type Session } from '../session';
import { relativeAge, duration } from '../../output/relative-age';

interface SettingFlags {
  readonly url?: string;
  readonly urlStdin?: boolean;
  readonly events?: string;
  readonly authHeaderStdin?: boolean;
}
export type CreateFlags = SettingFlags & { readonly format: string };
export type UpdateFlags = SettingFlags & {
  readonly enable?: boolean;
  readonly disable?: boolean;
  readonly removeAuthHeader?: boolean;
};
export type DeliveriesFlags = { readonly limit: string };

const TEST_WAIT_MS = 60_000;
const TEST_POLL_MS = 500;

const readLine = async (terminal: Terminal): Promise<string> =>
  decodeText(await terminal.readStdin(), 'standard input').trim();

async function readSettings(
  terminal: Terminal,
  { url, urlStdin, events, authHeaderStdin }: SettingFlags,
): Promise<{ url?: string; events?: string[]; authHeader?: string }> {
  const given = urlStdin === true ? await readLine(terminal) : url;
  if (events !== undefined && namesFlag(events).length === 0) {
    throw usageError('--events is empty', 'list types such as cluster.down, or use --events all');
  }
  return {
    ...(given !== undefined && { url: given }),
    ...(events !== undefined && { events: events === 'all' ? [] : namesFlag(events) }),
    ...(authHeaderStdin === true && { authHeader: await readLine(terminal) }),
  };
}

export async function list(session: Session): Promise<void> {
  const { items } = await session.api.get('webhooks');
  await printList(session, items, webhookShape(session.now));
}

export async function get(session: Session, name: string): Promise<void> {
  await printOne(
    session,
    await session.api.get('webhooks/{webhook}', { webhook: name }),
    webhookShape(session.now),
  );
}

export async function create(session: Session, name: string, flags: CreateFlags): Promise<void> {
  const { terminal, api, now } = session;
  if (flags.format === 'slack' && flags.urlStdin !== true) {
    throw usageError(
      'a Slack URL is a secret, so it cannot be a flag',
      'pipe it in: --url-stdin < slack-url.txt',
    );
  }
  const { url, ...settings } = await readSettings(terminal, flags);
  if (url === undefined) {
    throw usageError("the webhook's URL is required", 'add --url URL or --url-stdin');
  }
  const created = await api.post('webhooks', {
    body: {
      name,
      url,
      format: flags.format,
      ...settings,
    },
  });
  const { signingSecret } = created;
  const secretText = signingSecret === null ? undefined : (): string => `${signingSecret}\n`;
  await printOne<Webhook>(session, created, webhookShape(now), secretText);
  const notice = signingSecret === null ? '' : 'Save the signing secret now; it is not shown again. ';
  terminal.err(`${notice}Test the webhook: quorate webhook test ${name}\n`);
}

export async function update(session: Session, name: string, flags: UpdateFlags): Promise<void> {
  const { enable = false, disable = false } = flags;
  const body = {
    ...(await readSettings(session.terminal, flags)),
    ...((enable || disable) && { enabled: enable }),
    ...(flags.removeAuthHeader === true && { authHeader: null }),
  };
  if (Object.keys(body).length === 0) {
    throw usageError(
      'nothing to change',
      'add --url, --url-stdin, --events, --auth-header-stdin, --enable or --disable',
    );
  }
  await printOne(
    session,
    await session.api.put('webhooks/{webhook}', { webhook: name, body }),
    webhookShape(session.now),
  );
}

export async function remove({ terminal, api }: Session, name: string): Promise<void> {
  await api.delete('webhooks/{webhook}', { webhook: name });
  terminal.err(`Deleted webhook ${name}\n`);
}

export async function deliveries(session: Session, name: string, flags: DeliveriesFlags): Promise<void> {
  const limit = limitFlag(session, flags);
  const items = await session.api.list('webhooks/{webhook}/deliveries', { webhook: name, ...limit });
  await printList(session, items, deliveryShape(session.now));
}

export async function test(session: Session, name: string): Promise<void> {
  const { terminal, api, now } = session;
  const queued = await api.post('webhooks/{webhook}:test', { webhook: name });
  let delivery = queued;
  while (delivery.state === 'Pending') {
    if (terminal.now() - now > TEST_WAIT_MS) {
      throw new CliError('the test notification is still pending', {
        exitCode: EXIT.timedOut,
        next: `quorate webhook deliveries ${name}`,
      });
    }
    await terminal.pause(TEST_POLL_MS);
    const newest = await api.list('webhooks/{webhook}/deliveries', { webhook: name, limit: 100 });
    delivery = newest.find(({ id }) => id === queued.id) ?? queued;
  }
  await printOne(session, delivery, deliveryShape(terminal.now()));
  if (delivery.state === 'Failed') {
    throw new CliError(`the test notification was not delivered: ${delivery.error ?? ''}`);
  }
}

const webhookShape = (now: number): ListShape<Webhook> => ({
  noun: 'webhook',
  name: (w) => w.name,
  none: 'No webhooks. Create one: quorate webhook create NAME --url URL',
  columns: [
    { title: 'NAME', cell: (w) => w.name },
    { title: 'FORMAT', cell: (w) => w.format },
    { title: 'STATE', cell: (w) => (w.enabled ? 'Enabled' : 'Disabled') },
    { title: 'HOST', cell: (w) => w.host },
    { title: 'AUTH HEADER', cell: (w) => w.authHeaderName ?? '-', wide: true },
    { title: 'AGE', cell: (w) => relativeAge(w.createdAt, now) },
    { title: 'EVENTS', cell: (w) => w.events.join(',') || 'all' },
  ],
});

const deliveryShape = (now: number): ListShape<WebhookDelivery> => ({
  noun: 'delivery',
  name: (d) => d.id,
  none: 'No deliveries yet',
  columns: [
    { title: 'AGE', cell: (d) => relativeAge(d.createdAt, now) },
    { title: 'TYPE', cell: (d) => d.notification.type },
    { title: 'CLUSTER', cell: (d) => d.notification.data.cluster ?? '-' },
    { title: 'STATE', cell: (d) => d.state },
    { title: 'ATTEMPTS', cell: (d) => d.attempts },
    {
      title: 'NEXT',
      cell: (d) => (d.nextAttemptAt === null ? '-' : duration(Date.parse(d.nextAttemptAt) - now)),
    },
    { title: 'ID', cell: (d) => d.id, wide: true },
    {
      title: 'RESULT',
      cell: (d) => d.error ?? (d.responseStatus === null ? '-' : `HTTP ${d.responseStatus}`),
    },
  ],
});
