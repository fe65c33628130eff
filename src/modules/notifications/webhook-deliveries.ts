/** Sends due deliveries in the background. Each webhook has one request at a time, so a slow receiver delays only itself. */
import { setMaxListeners } from 'node:events';
import { GONE, retryDelayMs } from '../../domain/notifications/retry-schedule';
import type { AttemptResult, ClaimedDelivery, NotificationRepository } from './notification.repository';
import { webhookRequest, type WebhookRequest } from './webhook-request';
import type { WebhookSecrets } from './webhook-secrets';

export interface WebhookSender {
  /** Never rejects, and returns nothing of the response but its status and the pause that it asks for. */
  send(request: WebhookRequest, signal: AbortSignal): Promise<AttemptResult>;
}

export interface DeliveryParts {
  readonly repository: NotificationRepository;
  readonly secrets: WebhookSecrets;
  readonly sender: WebhookSender;
  readonly onAttempt: (outcome: 'delivered' | 'retrying' | 'failed') => void;
  readonly onDropped: (count: number) => void;
  readonly onError: (error: unknown) => void;
}

/** Longer than a request may take. After this time, another worker repeats the attempt of one that died. */
const CLAIM_MS = 30_000;
/** Requests in progress on one worker. */
const MAX_REQUESTS = 500;
/** How long a webhook with a backlog keeps its slot before it competes for one again. */
const TURN_MS = 5_000;

export class WebhookDeliveries {
  private readonly running = new Set<Promise<void>>();
  private readonly stopping = new AbortController();

  constructor(private readonly parts: DeliveryParts) {
    setMaxListeners(0, this.stopping.signal);
  }

  /** Starts the due deliveries, and does not wait for their receivers. */
  async startDue(): Promise<void> {
    const { repository, onError } = this.parts;
    for (const delivery of await repository.claim(MAX_REQUESTS - this.running.size, CLAIM_MS)) {
      const turn: Promise<void> = this.takeTurn(delivery)
        .catch(onError)
        .finally(() => this.running.delete(turn));
      this.running.add(turn);
    }
  }

  /** Aborts the requests in progress. They are repeated when their claims expire. */
  async stop(): Promise<void> {
    this.stopping.abort();
    await this.settled();
  }

  /** Waits for the requests in progress. */
  async settled(): Promise<void> {
    await Promise.all(this.running);
  }

  private async takeTurn(first: ClaimedDelivery): Promise<void> {
    const end = performance.now() + TURN_MS;
    let next: ClaimedDelivery | undefined = first;
    while (next !== undefined && (await this.attempt(next)) && performance.now() < end) {
      [next] = await this.parts.repository.claim(1, CLAIM_MS, first.webhookId);
    }
  }

  /** Returns whether the receiver accepted the notification. */
  private async attempt(delivery: ClaimedDelivery): Promise<boolean> {
    const { repository, onAttempt, onDropped } = this.parts;
    const { signal } = this.stopping;
    const result = await this.send(delivery, signal);
    const isDelivered = result.error === null;
    if (signal.aborted && !isDelivered) {
      return false;
    }
    const isGone = result.responseStatus === GONE;
    if (isGone) {
      await repository.disable(delivery);
    }
    const scheduledMs = delivery.isEarly
      ? 0
      : retryDelayMs(delivery.notification, delivery.scheduledAttempts);
    const delayMs = isDelivered || isGone ? undefined : scheduledMs;
    const retryInMs = delayMs === undefined ? undefined : Math.max(delayMs, result.pauseMs ?? 0);
    onDropped(await repository.record(delivery, result, retryInMs));
    onAttempt(isDelivered ? 'delivered' : retryInMs === undefined ? 'failed' : 'retrying');
    return isDelivered && !signal.aborted;
  }

  private async send(delivery: ClaimedDelivery, signal: AbortSignal): Promise<AttemptResult> {
    const { secrets, sender } = this.parts;
    const { secretId, authHeaderName, authSecretId } = delivery;
    const secret = await secrets.open(secretId);
    const headerValue = authSecretId === null ? '' : await secrets.open(authSecretId);
    if (secret === undefined || headerValue === undefined) {
      return { responseStatus: null, error: "the webhook's secret is missing; create the webhook again" };
    }
    const request = webhookRequest(delivery, secret, new Date());
    const headers = { ...(authHeaderName !== null && { [authHeaderName]: headerValue }), ...request.headers };
    return sender.send({ ...request, headers }, signal);
  }
}
