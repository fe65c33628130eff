/** A reverse proxy that answers the first matching request itself, with an HTML error and `Retry-After: 1`. */
import { once } from 'node:events';
import { createServer, request as forward } from 'node:http';
import type { AddressInfo } from 'node:net';

/** Runs `work` with the proxy's URL, and returns the monotonic times of the matching requests. */
export async function behindBusyProxy(
  upstream: string,
  { status, path }: { readonly status: number; readonly path: string },
  work: (url: string) => Promise<void>,
): Promise<number[]> {
  const times: number[] = [];
  const proxy = createServer((request, response) => {
    const { method, url = '', headers } = request;
    if (url.includes(path) && times.push(performance.now()) === 1) {
      response.writeHead(status, { 'content-type': 'text/html', 'retry-after': '1' }).end('<p>Try again</p>');
      return;
    }
    const sent = forward(upstream, { method, path: url, headers, agent: false }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
    );
    request.pipe(sent).on('error', () => response.destroy());
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  try {
    await work(`http://127.0.0.1:${(proxy.address() as AddressInfo).port}`);
    return times;
  } finally {
    proxy.close().closeAllConnections();
  }
}
