/** A machine's state across simulator restarts. Its config and etcd data are stored next to it. */
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { MachineDisk, ReportedNetwork } from '../control-api/control-api-types';

export interface MachinePorts {
  readonly talos: number;
  readonly kubernetes: number;
  readonly etcdClient: number;
  readonly etcdPeer: number;
  /** The etcd TLS port, chosen when a real etcd first starts. */
  etcdTls?: number;
}

export interface BootImage {
  readonly version: string;
  readonly schematic: string;
  readonly image?: string;
}

export interface MachineRecord {
  readonly ref: string;
  readonly machineId: string;
  readonly requestId: string;
  readonly site: string;
  /** If absent, the machine is on the first host of its site. */
  readonly host?: string | undefined;
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly diskBytes: number;
  readonly dataDiskBytes?: number | undefined;
  /** If absent, the machine has the default disks. */
  readonly disks?: readonly MachineDisk[];
  /** The disk that Talos was installed to. */
  systemDisk?: string;
  /** The boot image's version, without v. */
  readonly talosVersion: string;
  readonly schematicId: string;
  /** The boot image's schematic as YAML, if another Image Factory built it. */
  readonly schematic?: string | undefined;
  /** The boot image's platform; `metal` if absent. */
  readonly platform?: string | undefined;
  readonly secureBoot?: boolean | undefined;
  readonly network?: ReportedNetwork | undefined;
  kernelArgs?: readonly string[];
  /** Stands in for the LUKS headers of encrypted volumes. */
  keySlots?: readonly Readonly<Record<'volume' | 'endpoint' | 'sealed' | 'digest', string>>[];
  readonly ports: MachinePorts;
  readonly createdAt: string;
  /** The installed Talos version; absent before installation. */
  installedVersion?: string;
  /** The installed image's schematic; '' if not from a factory. */
  installedSchematic?: string;
  installedImage?: string | undefined;
  /** The installer did not format the boot partition, so the machine runs from its boot medium. */
  lacksBootLoader?: true;
  /** The default boot slot, if an installer has switched to it since the last boot. */
  written?: BootImage;
  /** The other boot slot, if it no longer holds the running system. */
  fallback?: BootImage;
  /** The other boot slot, while the default one holds the running system. Absent until the first upgrade. */
  previous?: BootImage;
  power: 'on' | 'off';
  /** The OS was wiped from the disk, so the machine cannot boot. */
  diskWiped: boolean;
  /** The META partition, by key. */
  meta?: Readonly<Record<number, string>>;
  /** The node identity, stored on the STATE partition. */
  nodeId?: string;
}

export class MachineFiles {
  constructor(private readonly root: string) {
    mkdirSync(root, { recursive: true, mode: 0o700 });
  }

  loadAll(): MachineRecord[] {
    const records: MachineRecord[] = [];
    for (const name of readdirSync(this.root)) {
      const file = path.join(this.root, name, 'machine.json');
      // A directory without a record was being created or removed when the simulator died.
      if (existsSync(file)) {
        records.push(JSON.parse(readFileSync(file, 'utf8')) as MachineRecord);
      } else {
        rmSync(path.join(this.root, name), { recursive: true, force: true });
      }
    }
    return records.sort((a, b) => (a.createdAt < b.createdAt ? -1 : 1));
  }

  save(record: MachineRecord): void {
    mkdirSync(this.dir(record.ref), { recursive: true, mode: 0o700 });
    replace(path.join(this.dir(record.ref), 'machine.json'), JSON.stringify(record, null, 2));
  }

  readConfig(ref: string): string | undefined {
    const file = path.join(this.dir(ref), 'config.yaml');
    return existsSync(file) ? readFileSync(file, 'utf8') : undefined;
  }

  writeConfig(ref: string, text: string | undefined): void {
    const file = path.join(this.dir(ref), 'config.yaml');
    if (text === undefined) {
      rmSync(file, { force: true });
    } else {
      replace(file, text);
    }
  }

  etcdDir(ref: string): string {
    return path.join(this.dir(ref), 'etcd');
  }

  kubernetesDir(ref: string): string {
    return path.join(this.dir(ref), 'kubernetes');
  }

  remove(ref: string): void {
    rmSync(path.join(this.dir(ref), 'machine.json'), { force: true });
    rmSync(this.dir(ref), { recursive: true, force: true });
  }

  dir(ref: string): string {
    return path.join(this.root, encodeURIComponent(ref).replaceAll('.', '%2E'));
  }
}

function replace(file: string, text: string): void {
  writeFileSync(`${file}.next`, text, { mode: 0o600 });
  renameSync(`${file}.next`, file);
}

export const enforcesSelinux = ({ kernelArgs = [] }: Pick<MachineRecord, 'kernelArgs'>): boolean =>
  kernelArgs.includes('enforcing=1');
