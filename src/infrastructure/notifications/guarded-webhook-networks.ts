import { DomainError } from '../../domain/shared/errors';
import { WebhookNetworks } from '../../modules/notifications/webhook-networks';
import { admitLiteralAddress, type AddressGuard } from '../../platform/network/guarded-agents';
import { OpenNetworks } from '../../platform/network/open-networks';
import type { HttpProxy } from '../../platform/network/proxy/http-proxy';

/** Operators' receivers often run beside the platform. Link-local addresses and the tunnel network stay refused. */
const PLATFORM_NETWORKS = [
  'public',
  '10.0.0.0/8',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '127.0.0.0/8',
  '::1/128',
  'fc00::/7',
];

const refuse = (host: string): DomainError =>
  new DomainError('refused', 'WEBHOOK_URL_REFUSED', `${host} is outside the networks allowed for webhooks`);

export class GuardedWebhookNetworks extends WebhookNetworks {
  private readonly tenants: OpenNetworks;
  private readonly platform: OpenNetworks;

  /** @param networks The networks allowed for tenant buckets. */
  constructor(
    networks: readonly string[],
    private readonly proxy?: HttpProxy,
  ) {
    super();
    this.tenants = new OpenNetworks(networks);
    this.platform = new OpenNetworks([...networks, ...PLATFORM_NETWORKS]);
  }

  admit(url: URL, inPlatform: boolean): void {
    admitLiteralAddress(url, this.guardFor(inPlatform));
  }

  guardFor(inPlatform: boolean): AddressGuard {
    return { networks: inPlatform ? this.platform : this.tenants, refuse, proxy: this.proxy };
  }
}
