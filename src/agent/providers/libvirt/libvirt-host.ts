/** Reads a libvirt host's domains, DHCP leases and reservations through virsh. */
import type { HostRoom } from './host-room';
import type { Virsh } from './virsh';

export type Addresses = ReadonlyMap<string, string>;

export class LibvirtHost {
  constructor(
    private readonly virsh: Virsh,
    /** A libvirt network with DHCP. */
    readonly network: string,
  ) {}

  run(signal: AbortSignal, ...command: readonly string[]): Promise<string> {
    return this.virsh.run(command, signal);
  }

  /** Domain names by UUID, including stopped and foreign domains. */
  async domains(signal: AbortSignal): Promise<ReadonlyMap<string, string>> {
    const text = await this.run(signal, 'list', '--all', '--uuid', '--name');
    return new Map(
      [...text.matchAll(/^ *([-0-9a-f]{36}) +(\S.*?) *$/gm)].map(([, id = '', name = '']) => [id, name]),
    );
  }

  async isOn(id: string, signal: AbortSignal): Promise<boolean> {
    return (await this.run(signal, 'domstate', id)).trim() !== 'shut off';
  }

  async memory(signal: AbortSignal): Promise<Omit<HostRoom, 'freeDiskBytes'>> {
    const node = await this.run(signal, 'nodeinfo');
    const stats = await this.run(signal, 'domstats', '--balloon');
    const kib = (text: string, pattern: RegExp): number =>
      [...text.matchAll(pattern)].reduce((sum, [, digits]) => sum + Number(digits), 0);
    return {
      cpus: kib(node, /^CPU\(s\): +(\d+)/gm),
      memoryBytes: kib(node, /^Memory size: +(\d+)/gm) * 1024,
      promisedMemoryBytes: kib(stats, /balloon\.maximum=(\d+)/g) * 1024,
    };
  }

  /** The processors of all domains, including stopped ones. */
  async promisedCpus(signal: AbortSignal): Promise<number> {
    const stats = await this.run(signal, 'domstats', '--vcpu');
    return [...stats.matchAll(/vcpu\.current=(\d+)/g)].reduce((sum, [, digits]) => sum + Number(digits), 0);
  }

  /** The first and last address of each IPv4 range. */
  async dhcpRanges(signal: AbortSignal): Promise<[string, string][]> {
    const xml = await this.run(signal, 'net-dumpxml', this.network);
    const ranges = [...xml.matchAll(/<range start='([\d.]+)' end='([\d.]+)'/g)];
    return ranges.map(([, first = '', last = '']) => [first, last]);
  }

  /** Firmware UUIDs repeat between boards and host names between sites, so the ID has both. */
  async hostId(signal: AbortSignal): Promise<string> {
    const uuid = /<uuid>([^<]+)</.exec(await this.run(signal, 'capabilities'))?.[1] ?? '';
    return `libvirt/${uuid}/${(await this.run(signal, 'hostname')).trim().slice(0, 100)}`;
  }

  /** The newest DHCP lease of each machine. */
  async leases(signal: AbortSignal): Promise<Addresses> {
    const lines = (await this.run(signal, 'net-dhcp-leases', this.network)).split('\n').sort();
    return new Map(
      lines.flatMap((line) => {
        const [, mac, address] = /([0-9a-f:]{17}) +ipv4 +([\d.]+)\//.exec(line) ?? [];
        return mac && address ? [[mac, address] as const] : [];
      }),
    );
  }

  async reservations(signal: AbortSignal): Promise<Addresses> {
    const xml = await this.run(signal, 'net-dumpxml', this.network);
    return new Map(
      [...xml.matchAll(/<host mac='([^']+)'[^>]* ip='([^']+)'/g)].map(([, mac = '', ip = '']) => [mac, ip]),
    );
  }

  async reserve(change: 'add' | 'delete', mac: string, address: string, signal: AbortSignal): Promise<void> {
    const host = `<host mac='${mac}' ip='${address}'/>`;
    await this.run(signal, 'net-update', this.network, change, 'ip-dhcp-host', host, '--live', '--config');
  }
}
