/** Downloads Talos boot images from an Image Factory, and caches them next to the disks. */
import { createWriteStream, existsSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { fetchThrough } from '../../../platform/network/proxy/fetch-through';
import type { HttpProxy } from '../../../platform/network/proxy/http-proxy';
import { ProviderError } from '../../sdk/infra-provider';
import { messageOf } from '../../sdk/provider-connection';

/** The download timeout allows for a few hundred megabytes on a slow link. */
const LIMIT_MS = 20 * 60_000;

export class TalosImages {
  private readonly factory: string;
  private readonly fetching = new Map<string, Promise<string>>();

  /**
   * @param factory such as `https://factory.talos.dev`
   * @param site separates this agent's downloads from those of other agents on the host
   */
  constructor(
    factory: string,
    private readonly directory: string,
    private readonly site: string,
    private readonly proxy?: HttpProxy,
  ) {
    this.factory = factory.replace(/\/+$/, '');
  }

  /** Returns the image's path. The file exists only when complete. */
  async take(schematicId: string, talosVersion: string): Promise<string> {
    const [schematic, version] = [schematicId, talosVersion].map(encodeURIComponent);
    const file = path.join(this.directory, `talos-${version}-${schematic}.iso`);
    if (existsSync(file)) {
      return file;
    }
    // Machines share the download. It continues after a lost lease, because the next attempt needs it.
    const url = `${this.factory}/image/${schematic}/v${version}/metal-amd64.iso`;
    const running = this.fetching.get(file) ?? this.fetch(url, file);
    this.fetching.set(file, running);
    return running.finally(() => this.fetching.delete(file));
  }

  private async fetch(url: string, file: string): Promise<string> {
    // Overwrites any partial download from a killed agent.
    const part = `${file}.${this.site}.part`;
    try {
      const response = await fetchThrough(this.proxy, url, { signal: AbortSignal.timeout(LIMIT_MS) });
      if (!response.ok || response.body === null) {
        throw new ProviderError('IMAGE_UNAVAILABLE', `${url} returned HTTP ${response.status}`);
      }
      await pipeline(Readable.fromWeb(response.body), createWriteStream(part));
      await rename(part, file);
      return file;
    } catch (error) {
      await rm(part, { force: true });
      throw error instanceof ProviderError
        ? error
        : new ProviderError('IMAGE_UNAVAILABLE', `cannot download ${url}: ${messageOf(error)}`);
    }
  }
}
