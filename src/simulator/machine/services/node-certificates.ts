/** A node's server certificate: a control plane signs its own, and a worker asks trustd. */
import type { NodeConfig } from '../../config/node-config';
import { apidCertificate, type Issuer } from '../../pki/certificates';
import type { ProxyKeys } from '../api/apid';
import { clusterTopic, type Machine } from '../machine-environment';
import { requestCertificate } from '../../link/trustd-client';

/** On a worker, waits until a control plane of its cluster is up. */
export async function obtainProxyKeys(
  machine: Machine,
  config: NodeConfig,
  signal: AbortSignal,
): Promise<ProxyKeys> {
  const { link, hostname } = machine;
  const names = ['127.0.0.1', 'localhost', hostname, ...config.certSans, ...(link?.addresses ?? [])];
  const pair =
    link !== undefined && config.role === 'worker'
      ? await requestCertificate(machine, config, names)
      : await apidCertificate(await findIssuer(machine, config, signal), hostname, names);
  return { ...pair, clientCas: [config.osCa.crt, ...config.acceptedCas].filter((crt) => crt !== '') };
}

async function findIssuer(machine: Machine, config: NodeConfig, signal: AbortSignal): Promise<Issuer> {
  const { key } = config.osCa;
  if (config.role === 'controlplane' && key !== undefined) {
    return { crt: config.osCa.crt, key };
  }
  const { notifier } = machine.world;
  for (;;) {
    const seen = notifier.version(clusterTopic(config));
    for (const peer of machine.world.controlPlanes(config, machine)) {
      const ca = peer.config?.osCa;
      if (peer.config?.token === config.token && ca?.key !== undefined) {
        return { crt: ca.crt, key: ca.key };
      }
    }
    await notifier.wait(clusterTopic(config), seen, signal);
    signal.throwIfAborted();
  }
}
