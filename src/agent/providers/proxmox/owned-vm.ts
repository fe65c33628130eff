/** One VM of this provider. Proxmox reuses IDs, so its UUID is read again before every change. */
import { ProviderError, type PowerState } from '../../sdk/infra-provider';
import { isIdBusy, type Method, type Parameters, type ProxmoxApi } from './proxmox-api';
import { uuidOf, type VmConfig, type VmIdentity } from './vm-config';

/** Shorter than a power operation's minute. */
const WAIT_MS = 45_000;
/** If a VM starts right after it stopped, Proxmox's clean-up holds its lock file for 30 seconds. A task waits for ten. */
const BUSY_ATTEMPTS = 4;

export interface VmPlace {
  readonly vmid: number;
  readonly host: string;
}

interface VmStatus {
  readonly status: string;
  /** QEMU's state, such as `paused` or `io-error`, while the status is `running`. */
  readonly qmpstatus?: string;
  readonly lock?: string;
  readonly uptime?: number;
}

export const isHalted = (qemuState: string | undefined): boolean =>
  qemuState === 'paused' || qemuState === 'io-error';

export const pathOf = ({ host, vmid }: VmPlace): string => `/nodes/${host}/qemu/${vmid}`;

/** Without `current`, Proxmox returns pending changes as if they were in force. */
export const readConfig = (api: ProxmoxApi, place: VmPlace): Promise<VmConfig> =>
  api.get(`${pathOf(place)}/config`, { current: 1 });

export class OwnedVm {
  constructor(
    private readonly api: ProxmoxApi,
    readonly place: VmPlace,
    readonly identity: VmIdentity,
  ) {}

  get label(): string {
    return `VM ${this.place.vmid} on ${this.place.host}`;
  }

  async config(): Promise<VmConfig> {
    const config = await readConfig(this.api, this.place);
    if (uuidOf(config) !== this.identity.uuid) {
      throw new ProviderError('DEPENDENCY', `${this.label} is now another machine, and was left alone`);
    }
    return config;
  }

  /** The config as it will be once its pending changes are in force. */
  nextConfig(): Promise<VmConfig> {
    return this.get('/config');
  }

  get<T>(path: string): Promise<T> {
    return this.api.get(`${pathOf(this.place)}${path}`);
  }

  /** The UUID is checked after the status is read, so the status is not that of a VM that took over the ID. */
  async status(): Promise<VmStatus> {
    const status = await this.get<VmStatus>('/status/current');
    await this.config();
    return status;
  }

  /** A locked VM that does not run may be hibernated, or about to resume after a backup or migration. */
  async powerState(): Promise<PowerState> {
    const { status, lock } = await this.status();
    if (status === 'running') {
      return 'running';
    }
    return status === 'stopped' && lock === undefined ? 'stopped' : 'unknown';
  }

  /** VM locks do not cover the firewall. */
  async changeFirewall(method: Method, path: string, parameters?: Parameters): Promise<void> {
    await this.config();
    await this.api.change(method, `${pathOf(this.place)}/firewall${path}`, parameters);
  }

  /** The digest makes Proxmox refuse the change if the VM has changed since its UUID was read, or since `parameters.digest`. */
  async configure(parameters: Parameters): Promise<void> {
    await this.whileOwned(({ digest }) =>
      this.api.change('POST', `${pathOf(this.place)}/config`, { digest, ...parameters }),
    );
  }

  /** Also resumes a VM that was paused, by an operator or by an I/O error. */
  async start(): Promise<void> {
    await this.switchTo('running', 'start');
    if (isHalted((await this.status()).qmpstatus)) {
      await this.whileOwned(() => this.api.change('POST', `${pathOf(this.place)}/status/resume`));
    }
  }

  stop(): Promise<void> {
    return this.switchTo('stopped', 'stop');
  }

  /** Returns the task's log. Proxmox refuses to destroy a running VM. */
  destroy(): Promise<string[]> {
    return this.whileOwned(() => this.api.changeAndReadLog('DELETE', pathOf(this.place), { purge: 1 }));
  }

  private async switchTo(wanted: string, action: 'start' | 'stop'): Promise<void> {
    const isThere = async (): Promise<boolean> => (await this.status()).status === wanted;
    if (await isThere()) {
      return;
    }
    await this.whileOwned(() => this.api.change('POST', `${pathOf(this.place)}/status/${action}`));
    // For a VM under high availability, the task only passes the request on.
    if (!(await this.api.until(WAIT_MS, isThere))) {
      throw new ProviderError('DEPENDENCY', `${this.label} did not ${action} in time`);
    }
  }

  /** Makes a change right after the UUID was read, and again if its task did not get to begin. */
  private async whileOwned<T>(change: (config: VmConfig) => Promise<T>): Promise<T> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await change(await this.unlocked());
      } catch (error) {
        if (!isIdBusy(error) || attempt === BUSY_ATTEMPTS) {
          throw error;
        }
      }
    }
  }

  /** A lock fails the attempt, which the server repeats. The VM may be on another host by then. */
  private async unlocked(): Promise<VmConfig> {
    const config = await this.config();
    if (config.lock !== undefined) {
      throw new ProviderError(
        'DEPENDENCY',
        `${this.label} is locked (${config.lock}); if no task is running for it, run \`qm unlock ${this.place.vmid}\` there`,
      );
    }
    return config;
  }
}
