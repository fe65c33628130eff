import type { ApiClient } from '../../api/api-client';
import type { CreatedWebhook, Webhook, WebhookDelivery } from '../../api/api-types';
import { CliError, usageError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import { printList, printOne } from '../../output/print-result';
import type { Terminal } from '../../terminal/terminal';
import { countFlag, namesFlag, openSession, type SessionFlags } from '../session';
import { deliveryShape, webhookShape } from './webhook-shapes';

interface SettingFlags extends SessionFlags {
  readonly url?: string;
  readonly urlStdin?: boolean;
  readonly events?: string;
}
export type CreateFlags = SettingFlags & { readonly format: string };
export type UpdateFlags = SettingFlags & { readonly enable?: boolean; readonly disable?: boolean };
export type DeliveriesFlags = SessionFlags & { readonly limit: string };

const TEST_WAIT_MS = 60_000;
const TEST_POLL_MS = 500;

const pathOf = (api: ApiClient, name: string): string => api.inTenant(`webhooks/${encodeURIComponent(name)}`);

async function readSettings(
  terminal: Terminal,
  { url, urlStdin, events }: SettingFlags,
): Promise<{ url?: string; events?: string[] }> {
  const given = urlStdin === true ? String(await terminal.readStdin()).trim() : url;
  if (events !== undefined && namesFlag(events).length === 0) {
    throw usageError('--events is empty', 'list types such as cluster.down, or use --events all');
  }
  return {
    ...(given !== undefined && { url: given }),
    ...(events !== undefined && { events: events === 'all' ? [] : namesFlag(events) }),
  };
}

export async function list(terminal: Terminal, flags: SessionFlags): Promise<void> {
  const { api, format, now } = await openSession(terminal, flags);
  const { items } = await api.get<{ items: Webhook[] }>(api.inTenant('webhooks'));
  await printList(terminal, format, items, webhookShape(now));
}

export async function get(terminal: Terminal, name: string, flags: SessionFlags): Promise<void> {
  const { api, format, now } = await openSession(terminal, flags);
  await printOne(terminal, format, await api.get<Webhook>(pathOf(api, name)), webhookShape(now));
}

export async function create(terminal: Terminal, name: string, flags: CreateFlags): Promise<void> {
  if (flags.format === 'slack' && flags.urlStdin !== true) {
    throw usageError(
      'a Slack URL is a secret, so it cannot be a flag',
      'pipe it in: --url-stdin < slack-url.txt',
    );
  }
  const settings = await readSettings(terminal, flags);
  if (settings.url === undefined) {
    throw usageError("the webhook's URL is required", 'add --url URL or --url-stdin');
  }
  const { api, format, now } = await openSession(terminal, flags);
  const created = await api.post<CreatedWebhook>(api.inTenant('webhooks'), {
    name,
    format: flags.format,
    ...settings,
  });
  const { signingSecret } = created;
  const secretText = signingSecret === null ? undefined : (): string => `${signingSecret}\n`;
  await printOne<Webhook>(terminal, format, created, webhookShape(now), secretText);
  const notice = signingSecret === null ? '' : 'Save the signing secret now; it is not shown again. ';
  terminal.err(`${notice}Test the webhook: quorate webhook test ${name}\n`);
}

export async function update(terminal: Terminal, name: string, flags: UpdateFlags): Promise<void> {
  const { enable = false, disable = false } = flags;
  const body = { ...(await readSettings(terminal, flags)), ...((enable || disable) && { enabled: enable }) };
  if (Object.keys(body).length === 0) {
    throw usageError('nothing to change', 'add --url, --url-stdin, --events, --enable or --disable');
  }
  const { api, format, now } = await openSession(terminal, flags);
  await printOne(terminal, format, await api.put<Webhook>(pathOf(api, name), body), webhookShape(now));
}

export async function remove(terminal: Terminal, name: string, flags: SessionFlags): Promise<void> {
  const { api } = await openSession(terminal, flags);
  await api.delete(pathOf(api, name));
  terminal.err(`Deleted webhook ${name}\n`);
}

export async function deliveries(terminal: Terminal, name: string, flags: DeliveriesFlags): Promise<void> {
  const limit = countFlag('--limit', flags.limit);
  const { api, format, now } = await openSession(terminal, flags);
  const items = await api.list<WebhookDelivery>(`${pathOf(api, name)}/deliveries`, {}, limit);
  await printList(terminal, format, items, deliveryShape(now));
}

export async function test(terminal: Terminal, name: string, flags: SessionFlags): Promise<void> {
  const { api, format, now } = await openSession(terminal, flags);
  const queued = await api.post<WebhookDelivery>(`${pathOf(api, name)}:test`, {});
  let delivery = queued;
  while (delivery.state === 'Pending') {
    if (terminal.now() - now > TEST_WAIT_MS) {
      throw new CliError('the test notification is still pending', {
        exitCode: EXIT.timedOut,
        next: `quorate webhook deliveries ${name}`,
      });
    }
    await terminal.pause(TEST_POLL_MS);
    const newest = await api.list<WebhookDelivery>(`${pathOf(api, name)}/deliveries`, {}, 100);
    delivery = newest.find(({ id }) => id === queued.id) ?? queued;
  }
  await printOne(terminal, format, delivery, deliveryShape(terminal.now()));
  if (delivery.state === 'Failed') {
    throw new CliError(`the test notification was not delivered: ${delivery.error ?? ''}`);
  }
}
