import { Injectable, type OnModuleInit } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { finished } from 'node:stream';
import { DomainError } from '../../domain/shared/errors';
import { BODY_LIMIT_BYTES, isTemplateRoute } from '../../platform/http/body-limits';
import { KeyedSemaphore } from '../../platform/keyed-semaphore';
import { AnonymousRates } from './anonymous-rates';
import { Authenticator } from './authenticator';
import { RequestCredentials } from './credential';

const UPLOADS_PER_TENANT = 4;

/** Guards run after the body is read. A body that may be large is read only for a known tenant, and only a few at a time. */
@Injectable()
export class LargeUploads implements OnModuleInit {
  private readonly uploads = new KeyedSemaphore(UPLOADS_PER_TENANT);

  constructor(
    private readonly host: HttpAdapterHost,
    private readonly credentials: RequestCredentials,
    private readonly authenticator: Authenticator,
    private readonly anonymous: AnonymousRates,
  ) {}

  onModuleInit(): void {
    this.host.httpAdapter.getInstance<FastifyInstance>().addHook('onRequest', async (request, reply) => {
      const { 'content-length': length, 'transfer-encoding': chunked } = request.headers;
      if (
        (chunked !== undefined || Number(length) > BODY_LIMIT_BYTES) &&
        isTemplateRoute(request.routeOptions.url)
      ) {
        await this.admit(request, reply);
      }
    });
  }

  private async admit(request: FastifyRequest, reply: FastifyReply): Promise<void> {
    const credential = this.credentials.read(request);
    const { tenantId } = await this.anonymous.admit(request.ip, credential, () =>
      this.authenticator.authenticate(credential),
    );
    const release = this.uploads.take(tenantId);
    if (release === undefined) {
      throw new DomainError(
        'limited',
        'RATE_LIMITED',
        `a tenant can send ${UPLOADS_PER_TENANT} large templates at a time`,
        { retryAfterMs: 1000 },
      );
    }
    finished(reply.raw, release);
  }
}
