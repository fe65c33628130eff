/** Ends the work behind a response when its client has disconnected. */
import type { FastifyInstance, FastifyReply } from 'fastify';
import { Readable } from 'node:stream';

/** Calls `listener` once the response is complete or the client has disconnected, at once if it already has. */
export function onResponseClosed({ raw }: FastifyReply, listener: () => void): void {
  if (raw.destroyed) {
    listener();
  } else {
    raw.once('close', listener);
  }
}

/** Node.js never closes a pipelined response that still waits for its turn when the connection ends. */
export function closeAbandonedResponses(fastify: FastifyInstance): void {
  fastify.addHook('onRequest', ({ raw: request }, { raw: response }, done) => {
    if (response.socket === null) {
      request.once('close', () => {
        if (request.socket.destroyed && response.socket === null && !response.destroyed) {
          response.destroy().emit('close');
        }
      });
    }
    done();
  });
  fastify.addHook('onSend', (_, { raw: response }, payload, done) => {
    if (response.destroyed && payload instanceof Readable) {
      payload.destroy();
      done(null, '');
    } else {
      done(null, payload);
    }
  });
}
