import { status } from '@grpc/grpc-js';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { newSecrets } from '../../../../test/support/simulated-cloud';
import { HOUR_MS } from '../../../domain/shared/units';
import { ClientIdentities } from './client-identities';
import { readLog } from '../read-log';
import { TalosConnection } from './talos-connection';

test.each(['kubelet', 'kube-apiserver'])(
  'a read of the log of %s from a hung machine is cancelled by its signal',
  async (component) => {
    const hung = createServer().listen(0, '127.0.0.1');
    await once(hung, 'listening');
    const identity = await new ClientIdentities(() => new Date()).talosAdmin(await newSecrets());
    const gone = new AbortController();
    const connection = TalosConnection.authenticated(
      `127.0.0.1:${(hung.address() as AddressInfo).port}`,
      identity,
      gone.signal,
    );
    const read = readLog(connection, { component, nodeName: 'a' }, Date.now() + HOUR_MS);
    const [socket] = (await once(hung, 'connection')) as [Socket];
    gone.abort();
    await expect(read).rejects.toMatchObject({ code: status.CANCELLED });
    connection.close();
    socket.destroy();
    hung.close();
  },
);
