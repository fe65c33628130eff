/** Which address a kubeconfig dials. Some clients ignore `tls-server-name`, and reach the cluster only by its own name. */
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { splitEndpoint } from '../../platform/network/machine-dialer';

type Resolve = (host: string) => Promise<readonly { readonly address: string }[]>;

const LOOKUP_MS = 1_000;

const resolveInTime: Resolve = (host) =>
  Promise.race([lookup(host, { all: true }), sleep(LOOKUP_MS, [], { ref: false })]);

/**
 * Returns the cluster's name if DNS leads from it to the gateway, and otherwise the gateway's address. A gateway that is
 * given by its IP address or as localhost has users who may have no DNS.
 */
export async function kubeconfigServer(
  gatewayAddress: string,
  serverName: string,
  resolve: Resolve = resolveInTime,
): Promise<string> {
  const { host, port } = splitEndpoint(gatewayAddress);
  if (isIP(host) !== 0 || host === 'localhost') {
    return `https://${gatewayAddress}`;
  }
  const [ofGateway = [], ofName = []] = await Promise.all(
    [host, serverName].map((name) => resolve(name).catch(() => [])),
  );
  const leadsToGateway = ofName.some((one) => ofGateway.some(({ address }) => address === one.address));
  return `https://${leadsToGateway ? `${serverName}:${port}` : gatewayAddress}`;
}
