import { Injectable, type OnModuleInit } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { finished } from 'node:stream';
import { DomainError } from '../../domain/shared/errors';
import {
  ANONYMOUS_BODY_LIMIT_BYTES,
  BODY_LIMIT_BYTES,
  isTemplateRoute,
  mayExceed,
} from '../../platform/http/body-limits';
import { KeyedSemaphore } from '../../platform/keyed-semaphore';
import { AnonymousRates } from './anonymous-rates';
import { Authenticator } from './authenticator';
import { RequestCredentials } from './credential';

const UPLOADS_PER_TENANT = 4;

/** Guards run after the body is read. A body that may be large is read only for a known tenant, and large templates only a few at a time. */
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
    this.host.httpAdapter.getInstance<FastifyInstance>().addHook('onRequest', (request, reply, done) => {
      if (mayExceed(request, ANONYMOUS_BODY_LIMIT_BYTES) && request.routeOptions.config.isPublic !== true) {
        this.admit(request, reply).then(() => done(), done);
      } else {
        done();
      }
    });
  }

  private async admit(request: FastifyRequest, reply: FastifyReply): Promise<void> {
    const credential = this.credentials.read(request);
    const { tenantId } = await this.anonymous.admit(request.ip, credential, () =>
      this.authenticator.authenticate(credential),
    );
    if (!isTemplateRoute(request.routeOptions.url) || !mayExceed(request, BODY_LIMIT_BYTES)) {
      return;
    }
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
