import { createHash } from 'node:crypto';
import { Injectable, type CallHandler, type ExecutionContext, type NestInterceptor } from '@nestjs/common';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { catchError, concatMap, from, of, type Observable } from 'rxjs';
import { DomainError } from '../../domain/shared/errors';
import { DerivedKeys } from '../../platform/http/derived-keys';
import { handleWithin } from '../../platform/http/handle-within';
import { requestContext } from '../../platform/http/request-context';
import { routeOf } from '../../platform/http/route';
import { withBeforeCommit } from '../../database/before-commit';
import { TenantUnitOfWork, type TenantTx } from '../../database/tenant-unit-of-work';
import { IdempotencyRepository, type HeldKey } from './idempotency.repository';

const HEADERS = ['location', 'operation-id'] as const;
const PURPOSE = 'idempotent-answer';

/** A stored response. It is encrypted, because some contain secrets. */
interface Kept {
  readonly body: unknown;
  readonly headers: Readonly<Record<string, string>>;
}

/** Handles `Idempotency-Key` on POST: a repeated request takes effect once and gets the same response. */
@Injectable()
export class IdempotencyInterceptor implements NestInterceptor {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly store: IdempotencyRepository,
    private readonly keys: DerivedKeys,
  ) {}

  intercept(
    context: ExecutionContext,
    next: CallHandler,
  ): Observable<unknown> | Promise<Observable<unknown>> {
    const http = context.switchToHttp();
    const request = http.getRequest<FastifyRequest>();
    const route = routeOf(context.getHandler());
    const header = request.headers['idempotency-key'];
    return header === undefined || route?.method !== 'POST' || route.access === 'public'
      ? next.handle()
      : this.handleOnce(request, http.getResponse<FastifyReply>(), header, next);
  }

  private async handleOnce(
    request: FastifyRequest,
    reply: FastifyReply,
    header: string | readonly string[],
    next: CallHandler,
  ): Promise<Observable<unknown>> {
    const { principal, tenant } = requestContext(request);
    const held = {
      principal: principal.tokenId,
      route: `POST ${request.url}`,
      key: keyOf(header),
      createdAt: new Date(),
    };
    const replay = await this.claim(tenant.id, held, request.body);
    if (replay !== undefined) {
      return of(this.replay(reply, replay));
    }
    let isActive = true;
    const hook = {
      tenantId: tenant.id,
      isActive: () => isActive,
      run: (tx: TenantTx) => this.markCommitted(tx, held),
    };
    return handleWithin(next, (handle) => withBeforeCommit(hook, handle)).pipe(
      catchError((error: unknown) => {
        isActive = false;
        return from(this.release(tenant.id, held, error));
      }),
      concatMap((body: unknown) => {
        isActive = false;
        // Ignore a failure to store the response: the request succeeded, and an error would make the client repeat it.
        return from(this.complete(tenant.id, held, reply, body).catch(() => body));
      }),
    );
  }

  private async markCommitted(tx: TenantTx, held: HeldKey): Promise<void> {
    if (!(await this.store.markCommitted(tx, held))) {
      throw inProgress();
    }
  }

  private async claim(
    tenantId: string,
    held: HeldKey,
    body: unknown,
  ): Promise<{ status: number; response: unknown } | undefined> {
    const hash = new Uint8Array(
      createHash('sha256')
        .update(JSON.stringify(body ?? null))
        .digest(),
    );
    const claim = await this.work.run(tenantId, (tx) => this.store.claim(tx, held, hash));
    switch (claim.kind) {
      case 'first':
        return undefined;
      case 'done':
        return claim;
      case 'mismatch':
        throw new DomainError('invalid', 'IDEMPOTENCY_MISMATCH', '');
      case 'running':
        throw inProgress();
      case 'lost':
        throw new DomainError('refused', 'IDEMPOTENCY_RESPONSE_LOST', '');
    }
  }

  private replay(reply: FastifyReply, { status, response }: { status: number; response: unknown }): unknown {
    const { sealed } = response as { readonly sealed: string };
    const { body, headers } = JSON.parse(this.keys.open(PURPOSE, sealed)) as Kept;
    void reply.status(status).header('idempotency-replayed', 'true').headers(headers);
    return body;
  }

  private async complete(
    tenantId: string,
    held: HeldKey,
    reply: FastifyReply,
    body: unknown,
  ): Promise<unknown> {
    const headers = Object.fromEntries(
      HEADERS.flatMap((name) => (reply.hasHeader(name) ? [[name, String(reply.getHeader(name))]] : [])),
    );
    const kept: Kept = { body: body ?? null, headers };
    const sealed = this.keys.seal(PURPOSE, JSON.stringify(kept));
    await this.work.run(tenantId, (tx) => this.store.complete(tx, held, reply.statusCode, { sealed }));
    return body;
  }

  private async release(tenantId: string, held: HeldKey, error: unknown): Promise<never> {
    // A refused request may be tried again. After an outage or a bug, what it committed must not be repeated.
    const evenIfCommitted = error instanceof DomainError && error.kind !== 'unavailable';
    await this.work.run(tenantId, (tx) => this.store.release(tx, held, { evenIfCommitted }));
    throw error;
  }
}

const inProgress = (): DomainError =>
  new DomainError('refused', 'IDEMPOTENCY_IN_PROGRESS', '', { retryAfterMs: 1000 });

function keyOf(header: string | readonly string[]): string {
  const key = typeof header === 'string' ? header.trim() : '';
  if (!/^[\x21-\x7e]{1,128}$/.test(key)) {
    throw new DomainError('invalid', 'IDEMPOTENCY_KEY_INVALID', '');
  }
  return key;
}
