import { Injectable, type OnModuleInit } from '@nestjs/common';
import type { ServerResponse } from 'node:http';
import { decideAccess } from '../../domain/access/decide-access';
import { DomainError } from '../../domain/shared/errors';
import { DerivedKeys } from '../../platform/http/derived-keys';
import type { Principal } from '../../domain/access/principal';
import type { RequestContext } from '../../platform/http/request-context';
import { Lifecycle } from '../../platform/lifecycle/lifecycle';
import { Authenticator } from '../access/authenticator';
import type { Credential } from '../access/credential';
import { ACCESS_ENDED } from '../access/open-responses';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { ChangeFeed, ChangeSignal } from './change-feed';
import { ReplySink } from './reply-sink';
import { readResumeToken } from './resume-token';
import { StaleVerdicts } from './stale-verdicts';
import { WatchSession, type Batch, type WatchRequest } from './watch-session';
import { ACCESS_OF_KIND, WATCHED_KINDS, WatchedObjects, type WatchedKind } from './watched-kinds';
import { SharedReads } from '../../platform/batching';

const MAX_PER_TOKEN = 20;
/** A tenant's watches may use a tenth of the server's connection limit. */
const MAX_PER_TENANT = 2_000;
const MIN_LIFE_MS = 5 * 60_000;
const JITTER_MS = 5 * 60_000;

export interface WatchAsked extends RequestContext {
  readonly kinds: readonly WatchedKind[] | undefined;
  readonly begin: WatchRequest['begin'];
  readonly sinceSeconds: number;
  readonly credential: Credential | undefined;
  readonly lastEventId: string | undefined;
}

@Injectable()
export class WatchHub implements OnModuleInit {
  private readonly open = new Map<ReplySink, Principal>();
  private readonly batches = new SharedReads<Batch>();

  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly feed: ChangeFeed,
    private readonly signal: ChangeSignal,
    private readonly objects: WatchedObjects,
    private readonly staleVerdicts: StaleVerdicts,
    private readonly authenticator: Authenticator,
    private readonly keys: DerivedKeys,
    private readonly lifecycle: Lifecycle,
  ) {}

  onModuleInit(): void {
    // Stop with the HTTP listener, or open watches would delay its drain.
    this.lifecycle.register({ name: 'watches', stage: 'http', stop: () => this.endAll() });
  }

  /** Throws normal request errors, or returns the function that serves the watch. */
  async admit(asked: WatchAsked): Promise<(response: ServerResponse) => Promise<void>> {
    const { principal, tenant, requestId, credential, begin, sinceSeconds } = asked;
    const kinds = kindsOf(asked);
    const resume = await this.resumeFrom(asked);
    this.requireRoom(principal);
    const request = { principal, tenant, credential, kinds, begin, sinceSeconds, resume, requestId };
    return (response) => this.serve(response, request);
  }

  private requireRoom({ tokenId, tenantId }: Principal): void {
    const ofTenant = [...this.open.values()].filter((other) => other.tenantId === tenantId);
    const ofToken = ofTenant.filter((other) => other.tokenId === tokenId);
    if (ofToken.length >= MAX_PER_TOKEN || ofTenant.length >= MAX_PER_TENANT) {
      const message = `at most ${MAX_PER_TOKEN} watches per token, and ${MAX_PER_TENANT} per tenant`;
      throw new DomainError('limited', 'WATCH_LIMIT', message, { retryAfterMs: 5000 });
    }
  }

  private async resumeFrom({ lastEventId, tenant }: WatchAsked): Promise<bigint | undefined> {
    if (lastEventId === undefined) {
      return undefined;
    }
    const seq = readResumeToken(this.keys, tenant.id, lastEventId);
    if (seq < (await this.work.run(tenant.id, (tx) => this.feed.prunedTo(tx)))) {
      throw new DomainError('stale', 'RESUME_TOKEN_EXPIRED', '');
    }
    return seq;
  }

  private async serve(response: ServerResponse, request: WatchRequest): Promise<void> {
    const sink = new ReplySink(response);
    this.open.set(sink, request.principal);
    const unsubscribe = this.signal.subscribe(request.tenant.id, () => sink.signal());
    response.once(ACCESS_ENDED, () => sink.signal());
    const { work, feed, objects, staleVerdicts, authenticator, keys, batches } = this;
    const parts = { work, feed, objects, staleVerdicts, authenticator, keys, batches };
    try {
      // Jittered, so that watches do not keep reconnecting together after a restart.
      const endAt = Date.now() + MIN_LIFE_MS + Math.random() * JITTER_MS;
      await new WatchSession(parts, request, sink).run(endAt);
    } finally {
      unsubscribe();
      this.open.delete(sink);
      response.end();
    }
  }

  private endAll(): Promise<void> {
    for (const sink of this.open.keys()) {
      sink.end();
    }
    return Promise.resolve();
  }
}

function kindsOf({ kinds, principal }: WatchAsked): readonly WatchedKind[] {
  const may = (kind: WatchedKind): boolean =>
    decideAccess({ role: principal.role, ownTenant: true, access: ACCESS_OF_KIND[kind] }) === 'allowed';
  const refused = kinds?.find((kind) => !may(kind));
  if (refused !== undefined) {
    throw new DomainError('forbidden', 'FORBIDDEN', `role ${principal.role} may not watch ${refused}`);
  }
  return kinds ?? WATCHED_KINDS.filter(may);
}
