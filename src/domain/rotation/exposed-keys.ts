/**
 * Tells a tenant that others may have its cluster's keys, and which rotation ends them. Only the tenant starts it, because
 * it also ends the tokens that the tenant's tools have stored.
 */
import { talosHas } from '../versions/talos-capabilities';

export const KEYS_EXPOSED = 'KeysExposed';

export interface KeyOwner {
  readonly name: string;
  readonly spec: { readonly talosVersion: string };
}

/** A control-plane machine also has the discovery identity, which gets past the authorized networks. */
const OF_MACHINE = ' --replace-discovery-identity';

function advise({ name, spec }: KeyOwner, flags: string = ''): string {
  const upgrade = talosHas('acceptsSeveralKeys', spec.talosVersion)
    ? ''
    : `upgrade ${name} to Talos 1.14 and `;
  return `${upgrade}run: quorate cluster rotate-ca ${name} --replace-signing-key${flags} --reason WHY`;
}

export const adviseAfterLoss = (cluster: KeyOwner): string =>
  `The lost disks hold the cluster's keys. Once the cluster is Ready, ${advise(cluster, OF_MACHINE)}`;

export const adviseAfterConversion = (cluster: KeyOwner): string =>
  `The former control-plane machines were exposed to the cluster's workloads, and held its keys. To replace those, ${advise(cluster, OF_MACHINE)}`;

export const adviseForCopy = (copy: string, source: KeyOwner): string =>
  `An earlier release of Quorate gave this copy the signing key of ${source.name}, so the service-account tokens that it was copied with open both clusters. To end them in the source, ${advise(source)}. Then rotate ${copy} in the same way.`;
