import type { FastifyInstance, FastifyRequest } from 'fastify';
import { constants, gzip } from 'node:zlib';

declare module 'fastify' {
  interface FastifyContextConfig {
    /** Compression is off for responses with secrets, which the compressed length could leak. */
    readonly compress?: boolean;
  }
}

/** Matches gzip in Accept-Encoding, unless `q=0` refuses it. */
const ACCEPTS = /\bgzip\b(?!\s*;\s*q=0(?:\.0*)?\s*(?:,|$))/i;
/** Compressing a shorter response gains nothing. */
const LONG_CHARACTERS = 4096;

export const acceptsGzip = ({ headers }: FastifyRequest): boolean =>
  ACCEPTS.test(String(headers['accept-encoding']));

export function compressAnswers(fastify: FastifyInstance): void {
  fastify.addHook('onSend', (request, reply, payload, done) => {
    const isLong = typeof payload === 'string' && payload.length >= LONG_CHARACTERS;
    if (!isLong || request.routeOptions.config.compress !== true) {
      return done(null, payload);
    }
    void reply.header('vary', 'accept-encoding');
    if (!acceptsGzip(request)) {
      return done(null, payload);
    }
    void reply.header('content-encoding', 'gzip').removeHeader('content-length');
    gzip(payload, { level: constants.Z_BEST_SPEED }, done);
  });
}
