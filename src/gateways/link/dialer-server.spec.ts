import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import type { Peer } from '../../modules/link/link.repository';
import { DerivedKeys } from '../../platform/http/derived-keys';
import { DIALER_PURPOSE } from '../../platform/network/machine-dialer';
import { startDialerServer } from './dialer-server';

const host = '127.0.0.1';

test('when the client disconnects, the connection to a hung machine is closed', async () => {
  const machine = createServer({ allowHalfOpen: true }).listen(0, host);
  await once(machine, 'listening');
  const accepted = once(machine, 'connection') as Promise<[Socket]>;
  const upstream = connect((machine.address() as AddressInfo).port, host);
  const keys = new DerivedKeys('');
  const dialer = await startDialerServer({
    host,
    port: 0,
    keys: [keys],
    peers: { at: () => ({ identified: true }) as Peer, stateOf: () => 'Unknown' },
    state: () => 'active',
    dial: () => Promise.resolve(upstream),
  });
  const credentials = Buffer.from(`quorate:${keys.mac(DIALER_PURPOSE, host)}`).toString('base64');
  const client = connect(dialer.port, host);
  client.write(`CONNECT ${host}:50000 HTTP/1.1\r\nproxy-authorization: Basic ${credentials}\r\n\r\n`);
  expect(String(await once(client, 'data'))).toContain('200 OK');
  client.destroy();
  await new Promise((resolve) => upstream.once('close', resolve));
  (await accepted)[0].destroy();
  machine.close();
  dialer.close();
});
