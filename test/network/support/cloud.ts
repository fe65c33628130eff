/** One control API and Image Factory in front of the hosts' simulators. It reaches them by Unix socket, not by network. */
import { once } from 'node:events';
import { createServer, request, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import type { MachineList } from '../../../src/simulator/control-api/control-api-types';
import type { Host } from './hosts';

export const SIMULATOR_TOKEN = 'network-test';
export const CLOUD_URL = 'http://127.0.0.1:8000';

type Response = readonly [status: number, body: string];

export async function callSimulator(
  { dir }: Pick<Host, 'dir'>,
  method: string,
  path: string,
  body: string,
): Promise<Response> {
  const headers = { authorization: `Bearer ${SIMULATOR_TOKEN}` };
  const call = request({ socketPath: `${dir}/control.sock`, method, path, headers, agent: false }).end(body);
  const [response] = (await once(call, 'response')) as [IncomingMessage];
  return [response.statusCode ?? 500, await text(response)];
}

/** A simulated machine reports only the addresses that it was created with. */
const withAddress = (body: string, { address }: Host): string =>
  JSON.stringify({ network: { addresses: [`${address}/30`] }, ...(JSON.parse(body) as object) });

/** @param place the host of the provider's machine with this name. */
export async function startCloud(hosts: readonly Host[], place: (ref: string) => Host): Promise<void> {
  const respond = async (incoming: IncomingMessage): Promise<Response> => {
    const { method = '', url = '' } = incoming;
    const sent = await text(incoming);
    const ref = /^\/machines\/([^/?]+)/.exec(url)?.[1];
    const body = method === 'PUT' && url === `/machines/${ref}` ? withAddress(sent, place(ref ?? '')) : sent;
    const responses = await Promise.all(
      (ref === undefined ? hosts : [place(ref)]).map((host) => callSimulator(host, method, url, body)),
    );
    return url.startsWith('/machines?')
      ? [
          200,
          JSON.stringify({
            machines: responses.flatMap(([, list]) => (JSON.parse(list) as MachineList).machines),
          }),
        ]
      : (responses[0] as Response);
  };
  const server = createServer((incoming, outgoing) => {
    respond(incoming).then(
      ([status, body]) => outgoing.writeHead(status, { 'content-type': 'application/json' }).end(body),
      () => outgoing.writeHead(502).end(),
    );
  });
  await once(server.listen(Number(new URL(CLOUD_URL).port), '127.0.0.1'), 'listening');
}
