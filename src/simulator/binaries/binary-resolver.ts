/** Finds etcd and the Kubernetes servers: on the search path, in the cache, then on conda-forge or as official releases. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, rename, rm, stat } from 'node:fs/promises';
import path from 'node:path';
import { checkUrlPort } from '../../domain/shared/blocked-ports';
import { promisify } from 'node:util';
import type { BinarySettings } from './binary-settings';
import type { Transfer } from './download-file';
import { installFromConda } from './install-from-conda';
import { ETCD_PACKAGE, kubernetesPackage, type BinaryPackage } from './packages';

/** A failure is remembered this long, so that the machines of one cluster do not each repeat the search. */
const RETRY_AFTER_MS = 60_000;
const STAGING_PREFIX = 'partial-';
const ABANDONED_AFTER_MS = 24 * 3_600_000;

export class BinaryResolver {
  private readonly results = new Map<string, Promise<string>>();
  private readonly closing = new AbortController();
  private readonly transfer: Transfer;

  constructor(
    private readonly settings: BinarySettings,
    progress: (message: string) => void = () => undefined,
  ) {
    this.transfer = { progress, signal: this.closing.signal, env: settings.env };
  }

  /** Returns the directory with this version's three Kubernetes servers. An error names every source tried. */
  kubernetes(version: string): Promise<string> {
    return this.resolve(kubernetesPackage(version));
  }

  /** Returns the path of etcd 3.4 or newer. */
  async etcd(): Promise<string> {
    return path.join(await this.resolve(ETCD_PACKAGE), 'etcd');
  }

  async close(): Promise<void> {
    this.closing.abort();
    await Promise.allSettled(this.results.values());
  }

  private resolve(wanted: BinaryPackage): Promise<string> {
    let result = this.results.get(wanted.title);
    if (result === undefined) {
      result = this.find(wanted);
      this.results.set(wanted.title, result);
      result.catch(() => setTimeout(() => this.results.delete(wanted.title), RETRY_AFTER_MS).unref());
    }
    return result;
  }

  private async find(wanted: BinaryPackage): Promise<string> {
    const { cacheDir, searchPath, os, arch } = this.settings;
    const cached = path.join(cacheDir, `${wanted.title.toLowerCase().replace(' ', '-')}-${os}-${arch}`);
    for (const dir of [...searchPath, cached]) {
      if (await provides(dir, wanted)) {
        return dir;
      }
    }
    const sources = {
      'conda-forge': (prefix: string) =>
        installFromConda(wanted.condaSpec, prefix, this.settings, this.transfer),
      download: (prefix: string) => this.download(wanted, path.join(prefix, 'bin')),
    };
    const failures = ['not in KUBERNETES_BIN_PATH or PATH'];
    for (const source of wanted.sources) {
      try {
        await this.fillCache(cached, wanted, sources[source]);
        this.transfer.progress(`${wanted.title} is cached in ${cached}`);
        return cached;
      } catch (error) {
        this.closing.signal.throwIfAborted();
        failures.push(`${source}: ${(error as Error).message}`);
      }
    }
    throw new Error(`no binaries of ${wanted.title} for ${os}/${arch} (${failures.join('; ')})`);
  }

  private async download(wanted: BinaryPackage, dir: string): Promise<void> {
    const { downloadUrls, os, arch } = this.settings;
    const url = downloadUrls[wanted.project];
    if (url === undefined) {
      throw new Error('turned off');
    }
    const blocked = checkUrlPort(`${wanted.project.toUpperCase()}_DOWNLOAD_URL`, url);
    if (blocked !== undefined) {
      throw new Error(blocked);
    }
    if (!wanted.systems.includes(os)) {
      throw new Error(`${wanted.title} has no official release for ${os}`);
    }
    await mkdir(dir, { recursive: true });
    await wanted.download(url, { os, arch }, dir, this.transfer);
  }

  /** Installations share the cache, so an entry appears by one rename, complete and verified. */
  private async fillCache(
    entry: string,
    wanted: BinaryPackage,
    install: (prefix: string) => Promise<void>,
  ): Promise<void> {
    const staging = await createStaging(this.settings.cacheDir);
    try {
      this.closing.signal.throwIfAborted();
      await install(path.join(staging, 'prefix'));
      const bin = path.join(staging, 'bin');
      await rename(path.join(staging, 'prefix', 'bin'), bin);
      for (const name of await readdir(bin)) {
        if (![...wanted.programs, ...wanted.tools].includes(name)) {
          await remove(path.join(bin, name));
        }
      }
      if (!(await provides(bin, wanted))) {
        throw new Error('the binaries fail to run or have the wrong version');
      }
      await rename(bin, entry).catch(async () => {
        // Either another installation was faster, or the entry is damaged.
        if (!(await provides(entry, wanted))) {
          await remove(entry);
          await rename(bin, entry);
        }
      });
    } finally {
      await remove(staging);
    }
  }
}

const remove = (target: string): Promise<void> => rm(target, { recursive: true, force: true });

/** Creates a staging directory, and removes those left by killed installations. */
async function createStaging(cacheDir: string): Promise<string> {
  await mkdir(cacheDir, { recursive: true, mode: 0o700 });
  for (const name of (await readdir(cacheDir)).filter((one) => one.startsWith(STAGING_PREFIX))) {
    const info = await stat(path.join(cacheDir, name)).catch(() => undefined);
    if (info !== undefined && Date.now() - info.mtimeMs > ABANDONED_AFTER_MS) {
      await remove(path.join(cacheDir, name));
    }
  }
  return mkdtemp(path.join(cacheDir, STAGING_PREFIX));
}

async function provides(dir: string, wanted: BinaryPackage): Promise<boolean> {
  const files = wanted.programs.map((name) => path.join(dir, name));
  if (!files.every((file) => existsSync(file))) {
    return false;
  }
  try {
    const answers = await Promise.all(
      files.map((file) => promisify(execFile)(file, ['--version'], { timeout: 60_000 })),
    );
    return answers.every(({ stdout }) => wanted.accepts(stdout));
  } catch {
    return false;
  }
}
