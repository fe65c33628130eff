/** Machine files, all in one directory. Disks are sparse. */
import { existsSync, statSync } from 'node:fs';
import { open, readdir, rename, rm, statfs, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { ProviderError, type MachineShape } from '../../sdk/infra-provider';
import { messageOf } from '../../sdk/provider-connection';

const BLOCK_BYTES = 512;

export class MachineFiles {
  constructor(private readonly directory: string) {}

  diskOf(id: string): string {
    return path.join(this.directory, `quorate-${encodeURIComponent(id)}.raw`);
  }

  dataDiskOf(id: string): string {
    return this.diskOf(`${id}-data`);
  }

  /** Free space, minus the possible growth of the disks, except those of the machine `id`. */
  async freeBytes(id = ''): Promise<number> {
    return this.mapErrors(async () => {
      const { bavail, bsize } = await statfs(this.directory);
      const own = this.disksOf(id).map((disk) => path.basename(disk));
      const disks = (await readdir(this.directory)).filter(
        (file) => !own.includes(file) && /^quorate-.*\.raw$/.test(file),
      );
      // Another agent may remove a disk meanwhile.
      const stats = disks.flatMap(
        (disk) => statSync(path.join(this.directory, disk), { throwIfNoEntry: false }) ?? [],
      );
      return stats.reduce((free, { size, blocks }) => free - (size - blocks * BLOCK_BYTES), bavail * bsize);
    });
  }

  /** The size of the directory's file system, and a number that tells it from the host's others. */
  async fileSystem(): Promise<{ device: number; totalBytes: number }> {
    return this.mapErrors(async () => {
      const { blocks, bsize } = await statfs(this.directory);
      return { device: statSync(this.directory).dev, totalBytes: blocks * bsize };
    });
  }

  /** Creates the disks unless they already exist. */
  async makeDisks(id: string, { diskBytes, dataDiskBytes }: MachineShape): Promise<void> {
    await this.makeDisk(this.diskOf(id), diskBytes);
    if (dataDiskBytes !== undefined) {
      await this.makeDisk(this.dataDiskOf(id), dataDiskBytes);
    }
  }

  /** Returns the file's path. virsh cannot read the standard input that Node provides. */
  async writeDefinition(id: string, xml: string): Promise<string> {
    const file = this.definitionOf(id);
    await this.mapErrors(() => writeFile(file, xml));
    return file;
  }

  async hasDefinition(id: string): Promise<boolean> {
    const files = await this.mapErrors(() => readdir(this.directory));
    return files.includes(path.basename(this.definitionOf(id)));
  }

  async removeDefinition(id: string): Promise<void> {
    await this.mapErrors(() => rm(this.definitionOf(id), { force: true }));
  }

  async markInstalling(id: string): Promise<void> {
    await this.mapErrors(() => writeFile(this.markOf(id), ''));
  }

  async markInstalled(id: string): Promise<void> {
    await this.mapErrors(() => rm(this.markOf(id), { force: true }));
  }

  isInstalling(id: string): boolean {
    return existsSync(this.markOf(id));
  }

  async remove(id: string): Promise<void> {
    await this.removeDefinition(id);
    await this.markInstalled(id);
    for (const disk of this.disksOf(id)) {
      await this.mapErrors(() => rm(disk, { force: true }));
    }
  }

  /** The expiry, in Unix seconds, goes into the file's name, so it survives a restart of the agent. */
  async keepDisks(id: string, seconds: number): Promise<void> {
    await this.mapErrors(async () => {
      const files = await readdir(this.directory);
      for (const disk of this.disksOf(id).filter((one) => files.includes(path.basename(one)))) {
        await rename(disk, `${disk}.kept-until-${Math.ceil(Date.now() / 1000) + seconds}`);
      }
    });
  }

  async removeExpired(): Promise<void> {
    await this.mapErrors(async () => {
      for (const file of await readdir(this.directory)) {
        if (Number(/^quorate-.*\.raw\.kept-until-(\d+)$/.exec(file)?.[1]) * 1000 <= Date.now()) {
          await rm(path.join(this.directory, file), { force: true });
        }
      }
    });
  }

  private disksOf(id: string): string[] {
    return [this.diskOf(id), this.dataDiskOf(id)];
  }

  private async makeDisk(file: string, bytes: number): Promise<void> {
    await this.mapErrors(async () => {
      const disk = await open(file, 'a', 0o600);
      await disk.truncate(bytes).finally(() => disk.close());
    });
  }

  private markOf(id: string): string {
    return `${this.diskOf(id)}.installing`;
  }

  private definitionOf(id: string): string {
    return `${this.diskOf(id)}.xml`;
  }

  private async mapErrors<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      const message = `${messageOf(error)}; check LIBVIRT_IMAGES_DIR on the agent`;
      throw new ProviderError('DEPENDENCY', message);
    }
  }
}
