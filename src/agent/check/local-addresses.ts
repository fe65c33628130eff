/** The provider's service addresses, in memory. */
import type {
  ServiceAddress,
  SyncServiceAddressesRequest,
  SyncServiceAddressesResponse,
} from '../../generated/proto/quorate/provider/v1/provider';

export class LocalAddresses {
  /** From the latest heartbeat. */
  isSupported = false;
  revision = 1n;
  warning: string | undefined;
  readonly reports: SyncServiceAddressesRequest[] = [];
  /** At first the agent is told to change nothing, so that the check takes no address from another machine. */
  private assigned: ServiceAddress[] | undefined;

  /** Undefined withholds the list, as the server does after a platform restore. */
  assign(assigned: ServiceAddress[] | undefined): void {
    this.assigned = assigned;
    this.revision += 1n;
  }

  /** The latest report of the firewalls at the current revision. */
  get report(): SyncServiceAddressesRequest | undefined {
    return this.reports.findLast(({ revision, held }) => revision === this.revision && held !== undefined);
  }

  sync(request: SyncServiceAddressesRequest): SyncServiceAddressesResponse {
    this.reports.push(request);
    const { revision, assigned, warning } = this;
    return { revision, assigned: assigned && { items: assigned }, warning };
  }
}
