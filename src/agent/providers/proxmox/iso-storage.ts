/** The ISO storage: Talos images, which stay as a cache, and join ISOs, which contain a secret. */
import { oneAtATime } from '../../../platform/plumbing/one-at-a-time';
import { ProviderError, type JoinConfiguration, type WorkRequest } from '../../sdk/infra-provider';
import { writeIso } from './iso9660';
import { ProxmoxError, type ProxmoxApi } from './proxmox-api';
import type { SiteOptions } from './proxmox-options';
import { findStorage, readStorages } from './read-host';
import { macOf, propertyOf, type VmConfig } from './vm-config';

/** The download timeout allows for a few hundred megabytes on a slow link. */
const DOWNLOAD_MS = 20 * 60_000;

/** A join ISO is removed after this long, even if the server never reports its machine installed. */
const JOIN_LIFETIME_MS = 24 * 3_600_000;

export interface JoinIso {
  /** The UUID of its machine. */
  readonly uuid: string;
  readonly isExpired: boolean;
}

interface Content {
  readonly volid: string;
  /** When the file was written, in Unix seconds. */
  readonly ctime?: number;
}

export class IsoStorage {
  /** The last download of each image to each host. */
  private readonly downloads = new Map<string, ReturnType<typeof oneAtATime>>();

  constructor(private readonly options: SiteOptions) {}

  /** Has the host download the image unless it is there, and returns its volume ID. */
  fetchTalos(api: ProxmoxApi, host: string, { talosVersion, schematicId }: WorkRequest): Promise<string> {
    const schematic = encodeURIComponent(schematicId);
    const version = encodeURIComponent(talosVersion);
    // The metal platform does not read user data.
    const url = `${this.options.imageFactory}/image/${schematic}/v${version}/nocloud-amd64.iso`;
    const filename = `talos-${version}-${schematic}-nocloud-amd64.iso`.replace(/[^-\w.]/g, '_');
    const key = `${host}/${filename}`;
    const inTurn = this.downloads.get(key) ?? oneAtATime();
    this.downloads.set(key, inTurn);
    return inTurn(() => this.download(api, host, url, filename));
  }

  /** Uploads the machine's nocloud data, replacing any earlier copy, and returns its volume ID. */
  async uploadJoin(
    api: ProxmoxApi,
    host: string,
    { id, name }: WorkRequest,
    { ipconfig0 }: VmConfig,
    join: JoinConfiguration,
  ): Promise<string> {
    const eth0 = {
      match: { macaddress: macOf(id) },
      addresses: [propertyOf(ipconfig0, 'ip')],
      gateway4: propertyOf(ipconfig0, 'gw'),
      nameservers: { addresses: this.options.nameservers },
    };
    // Talos looks for this label, and reads these files as YAML.
    const iso = writeIso('CIDATA', {
      'meta-data': JSON.stringify({ 'instance-id': id, hostname: name }),
      'network-config': JSON.stringify({ version: 2, ethernets: { eth0 } }),
      'user-data': join.configDocuments,
    });
    const filename = `${this.joinPrefix}${id}.iso`;
    await api.uploadIso(host, this.options.isoStorage, filename, iso);
    return this.volumeOf(filename);
  }

  /** This site's join ISOs on the host. */
  async listJoins(api: ProxmoxApi, host: string): Promise<JoinIso[]> {
    const { isoStorage } = this.options;
    if (findStorage(await readStorages(api, host), isoStorage, 'iso') === undefined) {
      return [];
    }
    const prefix = this.volumeOf(this.joinPrefix);
    return (await this.list(api, host))
      .filter(({ volid }) => volid.startsWith(prefix))
      .flatMap(({ volid, ctime = Infinity }) => {
        const uuid = /^([-0-9a-f]{36})\.iso$/.exec(volid.slice(prefix.length))?.[1];
        return uuid === undefined ? [] : { uuid, isExpired: Date.now() - ctime * 1000 >= JOIN_LIFETIME_MS };
      });
  }

  async removeJoin(api: ProxmoxApi, host: string, uuid: string): Promise<void> {
    if ((await this.listJoins(api, host)).some((join) => join.uuid === uuid)) {
      const volume = this.volumeOf(`${this.joinPrefix}${uuid}.iso`);
      await api.change('DELETE', `${this.pathOn(host)}/content/${encodeURIComponent(volume)}`);
    }
  }

  private async download(api: ProxmoxApi, host: string, url: string, filename: string): Promise<string> {
    const volume = this.volumeOf(filename);
    const isThere = async (): Promise<boolean> =>
      (await this.list(api, host)).some(({ volid }) => volid === volume);
    try {
      if (!(await isThere())) {
        await api.change(
          'POST',
          `${this.pathOn(host)}/download-url`,
          { content: 'iso', filename, url },
          DOWNLOAD_MS,
        );
      }
    } catch (error) {
      if (!(error instanceof ProxmoxError && error.status === 0 && error.code === 'DEPENDENCY')) {
        throw error;
      }
      // The task also fails if another agent, or another host of a shared storage, was faster.
      if (!(await isThere())) {
        throw new ProviderError('IMAGE_UNAVAILABLE', `cannot download ${url}: ${error.message}`);
      }
    }
    return volume;
  }

  private list(api: ProxmoxApi, host: string): Promise<Content[]> {
    return api.get(`${this.pathOn(host)}/content`, { content: 'iso' });
  }

  private get joinPrefix(): string {
    return `quorate-join-${this.options.site}-`;
  }

  private pathOn(host: string): string {
    return `/nodes/${host}/storage/${this.options.isoStorage}`;
  }

  private volumeOf(filename: string): string {
    return `${this.options.isoStorage}:iso/${filename}`;
  }
}
