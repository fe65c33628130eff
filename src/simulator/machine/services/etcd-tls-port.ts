/** Puts mutual TLS in front of a real etcd's client socket, as Talos serves it to clients. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { pipeline } from 'node:stream';
import { createServer } from 'node:tls';
import { decodePem, type NodeConfig } from '../../config/node-config';
import { clientSocket } from '../../etcd/client-socket';
import { issueServingCertificate } from '../../pki/kubernetes-certificates';
import type { Machine } from '../machine-environment';

/** Listens until the signal aborts. */
export async function openEtcdTlsPort(
  machine: Machine,
  config: NodeConfig,
  signal: AbortSignal,
): Promise<void> {
  const { ports } = machine.record;
  const { crt, key } = config.cluster.etcd?.ca ?? {};
  const ca = { crt: decodePem(crt), key: decodePem(key) };
  const { certPem, keyPem } = await issueServingCertificate({ certPem: ca.crt, keyPem: ca.key }, [
    'localhost',
    '127.0.0.1',
  ]);
  ports.etcdTls ??= await machine.world.ports.choose();
  signal.throwIfAborted();
  machine.save();
  const server = createServer({ cert: certPem, key: keyPem, ca: ca.crt, requestCert: true }, (client) => {
    if (machine.isCutOff) {
      client.destroy();
    } else {
      pipeline(client, connect(clientSocket(ports.etcdClient)), client, () => client.destroy());
    }
  });
  await once(server.listen({ host: '127.0.0.1', port: ports.etcdTls, signal }), 'listening', { signal });
}
