/** Bounds the memory of responses that their clients have not read yet. */
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { onResponseClosed } from './client-gone';
import { callerTenantOf } from './request-context';
import { heldBytesOf } from './serialize-in-slices';
import { isShared } from './shared-body';

const MOST_BYTES = 128 * 2 ** 20;
/** The kernel takes a shorter response at once, or it costs no more than its connection. */
const LEAST_BYTES = 16 * 1024;

interface Unread {
  readonly bytes: number;
  readonly request: FastifyRequest;
}

/** The unread responses of one tenant, or of all anonymous clients, oldest first. */
interface Holder {
  readonly responses: Set<Unread>;
  bytes: number;
}

/**
 * Beyond the limit, the connection of the oldest response of whichever tenant holds the most is closed. No request is
 * refused, so slow clients cannot lock others out.
 */
export function limitUnreadResponses(fastify: FastifyInstance, mostBytes = MOST_BYTES): void {
  const holders = new Map<string, Holder>();
  let total = 0;
  const release = (name: string, response: Unread): void => {
    const holder = holders.get(name);
    if (holder?.responses.delete(response) === true) {
      holder.bytes -= response.bytes;
      total -= response.bytes;
      if (holder.responses.size === 0) {
        holders.delete(name);
      }
    }
  };
  const hold = (name: string, response: Unread): void => {
    const holder = holders.get(name) ?? { responses: new Set(), bytes: 0 };
    holders.set(name, holder);
    holder.responses.add(response);
    holder.bytes += response.bytes;
    total += response.bytes;
    while (total > mostBytes) {
      const [largest] = [...holders]
        .filter(([, one]) => one !== holder || one.responses.size > 1)
        .sort(([, a], [, b]) => b.bytes - a.bytes);
      const [oldest] = largest?.[1].responses ?? [];
      if (largest === undefined || oldest === undefined) {
        return;
      }
      release(largest[0], oldest);
      oldest.request.raw.socket.destroy();
    }
  };
  fastify.addHook('onSend', (request, reply, payload, done) => {
    // Node would keep a string and its encoded copy.
    const body =
      typeof payload === 'string' && payload.length >= LEAST_BYTES ? Buffer.from(payload) : payload;
    const bytes = body instanceof Buffer && !isShared(body) ? body.length : heldBytesOf(body);
    if (bytes >= LEAST_BYTES) {
      const name = callerTenantOf(request) ?? '';
      const response = { bytes, request };
      hold(name, response);
      onResponseClosed(reply, () => release(name, response));
    }
    done(null, body);
  });
}
