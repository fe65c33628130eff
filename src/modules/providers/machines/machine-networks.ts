import { DomainError } from '../../../domain/shared/errors';
import type { InventoryItem } from '../../../domain/providers/evaluate-inventory';
import { OpenNetworks } from '../../../platform/network/open-networks';

const ENDPOINT = /^(?:\[(.+)\]|([^:]+)):\d+$/;

/** The networks allowed for tenant machines, whose addresses come from untrusted agents. */
export class MachineNetworks {
  private readonly networks: OpenNetworks;

  /** @param networks CIDRs such as `10.9.0.0/16`. An empty list allows every public address. */
  constructor(networks: readonly string[]) {
    this.networks = new OpenNetworks(networks);
  }

  admit({ ref, talosEndpoint, kubernetesEndpoint }: InventoryItem): void {
    const refused = [talosEndpoint, kubernetesEndpoint].find((endpoint) => !this.holds(endpoint));
    if (refused !== undefined) {
      const message = `machine ${ref} is at ${refused}, outside the networks allowed for tenant machines`;
      throw new DomainError('invalid', 'MACHINE_ADDRESS_REFUSED', message);
    }
  }

  private holds(endpoint: string): boolean {
    const [, bracketed, plain] = ENDPOINT.exec(endpoint) ?? [];
    return this.networks.holds(bracketed ?? plain ?? '');
  }
}
