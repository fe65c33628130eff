import type { Dispatcher, RequestInit as UndiciRequestInit } from 'undici';
import { portOf, type HttpProxy } from './http-proxy';

const dispatchers = new WeakMap<HttpProxy, Dispatcher>();

/** `fetch`, through the proxy if there is one. Each connection is routed by itself, also after a redirect. */
export async function fetchThrough(
  proxy: HttpProxy | undefined,
  url: string | URL,
  init: RequestInit,
): Promise<Response> {
  if (proxy === undefined) {
    return fetch(url, init);
  }
  // Node's own `fetch` is another version of undici, and need not accept this one's dispatcher.
  const undici = await import('undici');
  const dispatcher = dispatchers.get(proxy) ?? createDispatcher(undici, proxy);
  dispatchers.set(proxy, dispatcher);
  return undici.fetch(url, { ...(init as UndiciRequestInit), dispatcher });
}

function createDispatcher({ Agent, buildConnector }: typeof import('undici'), proxy: HttpProxy): Dispatcher {
  const connect = buildConnector({});
  return new Agent({
    connect: (options, done) => {
      const port = portOf(options);
      if (proxy.isBypassedFor(options.hostname, port)) {
        connect(options, done);
        return;
      }
      proxy.tunnel(options.hostname, port).then(
        (httpSocket) =>
          options.protocol === 'https:' ? connect({ ...options, httpSocket }, done) : done(null, httpSocket),
        (error: unknown) => done(error as Error, null),
      );
    },
  });
}
