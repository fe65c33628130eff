/** A node's server certificate: a control plane signs its own, and a worker asks trustd. */
import type { NodeConfig } from '../../config/node-config';
import { apidCertificate, type Issuer } from '../../pki/certificates';
import type { Apid, ProxyKeys } from '../api/apid';
import { clusterTopic, type Machine } from '../machine-environment';
import { requestCertificate } from '../../link/trustd-client';

const RENEWAL_MS = 12 * 3_600_000;
const CHECK_MS = 5_000;

/** Timers stand still while a laptop sleeps, so this compares dates. A clock that was set back renews too. */
export function keepCertificateValid(renew: () => void): NodeJS.Timeout {
  let issuedAt = Date.now();
  return setInterval(() => {
    if (Date.now() - issuedAt >= RENEWAL_MS || Date.now() < issuedAt) {
      issuedAt = Date.now();
      renew();
    }
  }, CHECK_MS).unref();
}

export async function renewCertificate(machine: Machine, apid: Apid): Promise<void> {
  const { config, alive } = machine;
  try {
    const keys = config && (await obtainProxyKeys(machine, config, alive));
    if (keys !== undefined && !alive.aborted) {
      apid.renew(keys);
    }
  } catch (error) {
    machine.log(`apid: ${(error as Error).message}`);
  }
}

/**
 * On a worker, waits until a control plane of its cluster is up. As in Talos, a worker accepts clients of the CAs that
 * trustd names, whatever its own config says.
 */
export async function obtainProxyKeys(
  machine: Machine,
  config: NodeConfig,
  signal: AbortSignal,
): Promise<ProxyKeys> {
  const { link, hostname, world } = machine;
  const names = [
    ...new Set(['127.0.0.1', world.published.host]),
    'localhost',
    hostname,
    ...config.certSans,
    ...(link?.addresses ?? []),
  ];
  if (link !== undefined && config.role === 'worker') {
    const { ca, ...pair } = await requestCertificate(machine, config, names);
    return { ...pair, clientCas: ca.split(/(?=-----BEGIN )/) };
  }
  const { accepted, ...issuer } = await findIssuer(machine, config, signal);
  return { ...(await apidCertificate(issuer, hostname, names)), clientCas: [issuer.crt, ...accepted] };
}

async function findIssuer(
  machine: Machine,
  config: NodeConfig,
  signal: AbortSignal,
): Promise<Issuer & { readonly accepted: readonly string[] }> {
  const { key } = config.osCa;
  if (config.role === 'controlplane' && key !== undefined) {
    return { crt: config.osCa.crt, key, accepted: config.acceptedCas };
  }
  const { notifier } = machine.world;
  for (;;) {
    const current = machine.config ?? config;
    const seen = notifier.version(clusterTopic(current));
    for (const { config: peer } of machine.world.controlPlanes(current, machine)) {
      if (peer?.token === current.token && peer.osCa.key !== undefined) {
        return { crt: peer.osCa.crt, key: peer.osCa.key, accepted: peer.acceptedCas };
      }
    }
    await notifier.wait(clusterTopic(current), seen, signal);
    signal.throwIfAborted();
  }
}
