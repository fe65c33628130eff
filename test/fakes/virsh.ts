/** One host with libvirt in memory: it answers in the words of virsh 9, and its agent can die after any command. */
import { readFileSync } from 'node:fs';
import type { Virsh } from '../../src/agent/providers/libvirt/virsh';

interface Domain {
  readonly name: string;
  readonly mac: string;
  readonly memoryKib: number;
  readonly cpus?: number;
  state: 'running' | 'paused' | 'crashed' | 'shut off';
  isSaved?: boolean;
}

const infoOf = ({ name, state, isSaved }: Domain): string =>
  `Name:           ${name}\nState:          ${state}\nPersistent:     yes\nManaged save:   ${isSaved === true ? 'yes' : 'no'}\n\n`;

const statsOf = ({ name, memoryKib, cpus = 1 }: Domain, group = ''): string =>
  `Domain: '${name}'\n  ${group === '--vcpu' ? `vcpu.current=${cpus}` : `balloon.maximum=${memoryKib}`}\n\n`;

export class FakeVirsh implements Virsh {
  readonly domains = new Map<string, Domain>();
  readonly reservations = new Map<string, string>();
  /** Each command that was carried out. */
  readonly commands: string[] = [];
  cpus = 4;
  memoryKib = 8 * 2 ** 20;
  /** Carried out, and nobody is there any more to hear of it. */
  diesAfter = Infinity;

  async run([command = '', ...args]: readonly string[], signal: AbortSignal): Promise<string> {
    signal.throwIfAborted();
    if (this.commands.length >= this.diesAfter) {
      throw new Error('the agent is dead');
    }
    const answer = this.answer(command, args);
    this.commands.push(command);
    if (this.commands.length >= this.diesAfter) {
      throw new Error('the agent is dead');
    }
    return answer;
  }

  private answer(command: string, args: readonly string[]): string {
    switch (command) {
      case 'list':
        return `${[...this.domains].map(([id, { name }]) => `${id} ${name.padEnd(30)}\n`).join('')}\n`;
      case 'nodeinfo':
        return `CPU model:           x86_64\nCPU(s):              ${this.cpus}\nCPU socket(s):       1\nMemory size:         ${this.memoryKib} KiB\n\n`;
      case 'domstats':
        return [...this.domains.values()].map((domain) => statsOf(domain, args[0])).join('');
      case 'capabilities':
        return '<capabilities>\n\n  <host>\n    <uuid>4c4c4544-0047-3510-8052-b4c04f4e3232</uuid>\n  </host>\n\n</capabilities>\n';
      case 'hostname':
        return 'kvm-1\n\n';
      case 'net-dhcp-leases':
        return ` Expiry Time           MAC address         Protocol   IP address     Hostname   Client ID or DUID\n${'-'.repeat(90)}\n${this.leases()}\n`;
      case 'net-dumpxml':
        return `<network>\n  <mac address='52:54:00:e3:73:27'/>\n      <range start='127.0.0.1' end='127.0.0.10'/>\n${[...this.reservations].map(([mac, ip]) => `      <host mac='${mac}' ip='${ip}'/>\n`).join('')}</network>\n`;
      case 'net-update':
        return this.updateNetwork(args);
      case 'define':
        return this.define(readFileSync(args[0] ?? '', 'utf8'));
      default:
        return this.changeDomain(command, args[0] ?? '');
    }
  }

  /** Every machine that runs has the address of the tests. */
  private leases(): string {
    return [...this.domains.values()]
      .filter(({ state }) => state === 'running')
      .map(({ mac }) => ` 2026-01-01 00:00:00   ${mac}   ipv4       127.0.0.1/8   -          -\n`)
      .join('');
  }

  private updateNetwork([, change, , host = '']: readonly string[]): string {
    const [, mac = '', ip = ''] = /mac='(.*?)' ip='(.*?)'/.exec(host) ?? [];
    if ((change === 'add') === this.reservations.has(mac)) {
      throw new Error(`cannot ${change} the reservation of ${mac}`);
    }
    if (change === 'add') {
      this.reservations.set(mac, ip);
    } else {
      this.reservations.delete(mac);
    }
    return 'Updated network default persistent config and live state\n';
  }

  private define(xml: string): string {
    const of = (pattern: RegExp): string => pattern.exec(xml)?.[1] ?? '';
    const id = of(/<uuid>(.*)<\/uuid>/);
    const name = of(/<name>(.*)<\/name>/);
    if ([...this.domains].some(([otherId, other]) => otherId !== id && other.name === name)) {
      throw new Error(`domain '${name}' already exists with another uuid`);
    }
    const memoryKib = Number(of(/<memory unit='b'>(.*)<\/memory>/)) / 1024;
    this.domains.set(id, {
      name,
      memoryKib,
      cpus: Number(of(/<vcpu[^>]*>(\d+)</)),
      mac: of(/<mac address='(.*)'\/>/),
      state: 'shut off',
    });
    return `Domain '${name}' defined from file\n`;
  }

  private changeDomain(command: string, id: string): string {
    const domain = this.domains.get(id);
    if (domain === undefined) {
      throw new Error(`failed to get domain '${id}'`);
    }
    const isOn = domain.state !== 'shut off';
    switch (command) {
      case 'dominfo':
        return infoOf(domain);
      case 'domstate':
        return `${domain.state}\n\n`;
      case 'autostart':
        return `Domain '${id}' marked as autostarted\n`;
      case 'start':
      case 'destroy':
        if (isOn === (command === 'start')) {
          throw new Error(isOn ? 'Domain is already active' : 'domain is not running');
        }
        domain.state = isOn ? 'shut off' : 'running';
        return `Domain '${id}' changed\n`;
      case 'undefine':
        if (isOn) {
          throw new Error('a running domain only becomes transient by this, and its disk is in use');
        }
        this.domains.delete(id);
        return `Domain '${id}' has been undefined\n`;
      default:
        throw new Error(`unknown command: '${command}'`);
    }
  }
}
