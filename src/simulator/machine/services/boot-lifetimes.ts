/** What expires while a machine runs, as in Talos. A reboot makes all of it new. */
import { DAY_MS } from '../../units';

/** Talos issues the components' kubeconfigs again at half their lifetime, counted from the boot, whatever happens between. */
const SECRETS_RENEWAL_MS = 182.5 * DAY_MS;
const KUBELET_CERTIFICATE_MS = 365 * DAY_MS - 3_600_000;

export class BootLifetimes {
  private bootedAt = performance.now();
  /** The uptime at which the kubelet signed its serving certificate. */
  private certificateFromMs = 0;

  get uptimeMs(): number {
    return performance.now() - this.bootedAt;
  }

  /** Each renewal replaces all static pods. */
  get secretsRenewals(): number {
    return Math.floor(this.uptimeMs / SECRETS_RENEWAL_MS);
  }

  /** Negative once it has expired. */
  get certificateLeftMs(): number {
    return this.certificateFromMs + KUBELET_CERTIFICATE_MS - this.uptimeMs;
  }

  /** Talos deletes the certificate when the kubelet's config or secrets change. A restart of the service keeps it. */
  renewCertificate(): void {
    this.certificateFromMs = this.uptimeMs;
  }

  pass(ms: number): void {
    this.bootedAt -= ms;
  }
}
