import type { ServiceAddress, ServiceAddressControl } from '../../sdk/infra-provider';

/** The service addresses of a network without a firewall, where there is nothing to change. */
export class UnfilteredAddresses implements ServiceAddressControl {
  private assigned: readonly ServiceAddress[] = [];

  constructor(readonly range: ServiceAddressControl['range']) {}

  assign(all: readonly ServiceAddress[]): Promise<void> {
    this.assigned = all;
    return Promise.resolve();
  }

  list(): Promise<readonly ServiceAddress[]> {
    return Promise.resolve(this.assigned);
  }
}
