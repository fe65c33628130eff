import { FastifyAdapter } from '@nestjs/platform-fastify';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { IncomingMessage } from 'node:http';
import { DomainError } from '../../domain/shared/errors';
import { VERSION_HEADER } from '../../domain/shared/version-mismatch';
import { newId } from '../ids';
import { closeAbandonedResponses } from './client-gone';
import { compressAnswers } from './compress';
import { fromFramework } from './framework-error';
import { RELEASE } from '../release';
import { toProblem } from './problem';
import {
  ANONYMOUS_BODY_LIMIT_BYTES,
  AUDIT_BODY_LIMIT_BYTES,
  BODY_LIMIT_BYTES,
  checkJsonBody,
  isAuditRoute,
  isTemplateRoute,
  TEMPLATE_BODY_LIMIT_BYTES,
} from './body-limits';
import { serializeInSlices } from './serialize-in-slices';
import { limitUnreadResponses } from './unread-responses';

/** Timeout for receiving a request, and for a stalled reader. Watches send keepalives more often. */
const SILENCE_MS = 2 * 60_000;
/** The allowed format of a client-supplied request ID. */
const REQUEST_ID = /^[A-Za-z0-9._-]{8,64}$/;

/** PostgreSQL rejects NUL in text, so a URL that contains one must not reach a query. */
const hasNul = (url = ''): boolean => /%00/.test(url);

interface HttpOptions {
  readonly silenceMs?: number;
  /** The networks whose `X-Forwarded-For` header is trusted. */
  readonly trustedProxies?: readonly string[];
}

export function createFastifyAdapter({
  silenceMs = SILENCE_MS,
  trustedProxies = [],
}: HttpOptions = {}): FastifyAdapter {
  const adapter = new FastifyAdapter({
    trustProxy: [...trustedProxies],
    // Errors before routing never reach Nest.
    frameworkErrors: (error: Error, request: FastifyRequest, reply: FastifyReply) => {
      const problem = toProblem(fromFramework(error), request.id);
      void reply
        .status(problem.status)
        .header('content-type', 'application/problem+json; charset=utf-8')
        .header('x-request-id', request.id)
        .send(JSON.stringify(problem));
    },
    bodyLimit: BODY_LIMIT_BYTES,
    // Fastify has no timeouts by default.
    requestTimeout: silenceMs,
    connectionTimeout: silenceMs,
    // A load balancer passes a 503 on to the client, so a stopping server answers the requests that still reach it.
    return503OnClosing: false,
    // Some clients encode the colon of `templates:sync`. Decoding it is safe: object names have no colon.
    rewriteUrl: ({ url = '/' }) => {
      const [path = '/', ...query] = url.split('?');
      return [path.replaceAll(/%3a/gi, ':'), ...query].join('?');
    },
    genReqId: ({ headers }: IncomingMessage) => {
      const given = headers['x-request-id'];
      return typeof given === 'string' && REQUEST_ID.test(given) ? given : newId();
    },
  });
  parseBodies(adapter);
  limitBodies(adapter);
  compressAnswers(adapter.getInstance());
  closeAbandonedResponses(adapter.getInstance());
  limitUnreadResponses(adapter.getInstance());
  adapter.getInstance().addHook('onRequest', (request, reply, done) => {
    void reply
      .header('x-request-id', request.id)
      .header(VERSION_HEADER, RELEASE)
      .header('cache-control', 'no-store')
      .header('x-content-type-options', 'nosniff')
      .header('content-security-policy', "default-src 'none'; frame-ancestors 'none'")
      .header('referrer-policy', 'no-referrer');
    done(
      hasNul(request.raw.url)
        ? new DomainError('invalid', 'REQUEST_MALFORMED', 'the URL contains a NUL character')
        : undefined,
    );
  });
  return adapter;
}

/**
 * Treats an empty body as absent: clients send `Content-Type: application/json` with DELETE too. The audit receiver gets
 * the bytes, and parses one event at a time.
 */
function parseBodies(adapter: FastifyAdapter): void {
  const parseJson = adapter.getInstance().getDefaultJsonParser('error', 'error');
  adapter.useBodyParser('application/json', false, { bodyLimit: BODY_LIMIT_BYTES }, (request, body, done) => {
    if (isAuditRoute(request.routeOptions.url)) {
      return done(null, body);
    }
    const error = checkJsonBody(body) ?? null;
    return error !== null || body.length === 0
      ? done(error, undefined)
      : parseJson(request, body.toString(), done);
  });
}

function limitBodies(adapter: FastifyAdapter): void {
  adapter.getInstance().addHook('onRoute', (route) => {
    if (isAuditRoute(route.url)) {
      route.bodyLimit = AUDIT_BODY_LIMIT_BYTES;
    } else if (route.config?.isPublic === true) {
      route.bodyLimit = ANONYMOUS_BODY_LIMIT_BYTES;
    } else if (isTemplateRoute(route.url)) {
      route.bodyLimit = TEMPLATE_BODY_LIMIT_BYTES;
      route.preSerialization = (_request, reply, payload, done) => {
        // Fastify sends a stream from a serializer, although its types allow only a string.
        void reply.serializer(serializeInSlices as (payload: unknown) => string);
        done(null, payload);
      };
    }
  });
}
