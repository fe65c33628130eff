/** Compares the machines' network with the subnets that clusters have by default. Talos uses no address inside them. */
import { networkOf } from './address-range';
import type { ProxmoxOptions } from './proxmox-options';

const SUBNETS = [
  { name: 'Service', cidr: '10.96.0.0/12', bits: 12 },
  { name: 'pod', cidr: '10.244.0.0/16', bits: 16 },
];

export interface SubnetOverlap {
  /** Machines would have no usable address. */
  readonly isFatal: boolean;
  readonly message: string;
}

function subnetAround(addresses: readonly string[]): string | undefined {
  const found = SUBNETS.find(({ cidr, bits }) =>
    addresses.some((one) => networkOf(`${one}/${bits}`) === cidr),
  );
  return found && `the default ${found.name} subnet ${found.cidr}`;
}

export function findSubnetOverlap({
  range,
  gateway,
  nameservers,
  serviceRange,
}: Pick<ProxmoxOptions, 'range' | 'gateway' | 'nameservers' | 'serviceRange'>): SubnetOverlap | undefined {
  const ofRange = subnetAround(range.addresses);
  if (ofRange !== undefined) {
    const message = `The machines' addresses lie inside ${ofRange}, so no cluster with that subnet can start.`;
    return { isFatal: true, message: `${message} Choose addresses outside 10.96.0.0/12 and 10.244.0.0/16.` };
  }
  const ofServices = subnetAround(serviceRange);
  if (ofServices !== undefined) {
    const message = `The service addresses lie inside ${ofServices}, so a cluster may use one for a Service or a pod.`;
    return { isFatal: false, message };
  }
  const ofServer = subnetAround([gateway, ...nameservers]);
  const message = `The gateway or a name server lies inside ${ofServer}, so machines may lose it once their cluster runs.`;
  return ofServer === undefined ? undefined : { isFatal: false, message };
}
