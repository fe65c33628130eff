/** Power control of libvirt domains. A domain's UUID is the ID of its request. */
import type { PowerControl, PowerState, PowerTarget } from '../../sdk/infra-provider';
import type { LibvirtHost } from './libvirt-host';

/** States in which the guest's memory is intact. */
const ACTIVE = ['running', 'idle', 'paused', 'in shutdown', 'pmsuspended'];

export class LibvirtPower implements PowerControl {
  constructor(
    private readonly host: LibvirtHost,
    private readonly site: string,
  ) {}

  async state({ requestId, machineRef }: PowerTarget, signal: AbortSignal): Promise<PowerState> {
    try {
      return stateOf(await this.host.run(signal, 'dominfo', requestId));
    } catch (error) {
      // virsh does not say why a lookup failed, so confirm with the list of domains.
      const isNotFound = error instanceof Error && error.message.includes('failed to get domain');
      if (!isNotFound || (await this.isListed(requestId, machineRef, signal))) {
        throw error;
      }
      // Another site's machine may be on another host.
      return machineRef.startsWith(`${this.site}.`) ? 'absent' : 'unknown';
    }
  }

  async on({ requestId }: PowerTarget, signal: AbortSignal): Promise<void> {
    if (!(await this.host.isOn(requestId, signal))) {
      await this.host.run(signal, 'start', requestId);
    }
  }

  async cycle({ requestId }: PowerTarget, signal: AbortSignal): Promise<void> {
    if (/^Persistent: +no$/m.test(await this.host.run(signal, 'dominfo', requestId))) {
      // Stopping a transient domain would delete it.
      await this.host.run(signal, 'reset', requestId);
      return;
    }
    if (await this.host.isOn(requestId, signal)) {
      await this.host.run(signal, 'destroy', requestId);
    }
    await this.host.run(signal, 'start', requestId);
  }

  /** Leaves a transient domain running, because stopping would delete it. */
  async stop({ requestId }: PowerTarget, signal: AbortSignal): Promise<void> {
    const isTransient = /^Persistent: +no$/m.test(await this.host.run(signal, 'dominfo', requestId));
    if (!isTransient && (await this.host.isOn(requestId, signal))) {
      await this.host.run(signal, 'destroy', requestId);
    }
  }

  /** Matches by name too, because the domain of a machine that was once adopted under a new request ID keeps its first UUID. */
  private async isListed(id: string, name: string, signal: AbortSignal): Promise<boolean> {
    const domains = await this.host.domains(signal);
    return domains.has(id) || [...domains.values()].includes(name);
  }
}

function stateOf(info: string): PowerState {
  const state = /^State: +(.+)$/m.exec(info)?.[1] ?? '';
  if (ACTIVE.includes(state)) {
    return 'running';
  }
  // A saved domain is shut off, but resumes where it was.
  return state === 'shut off' && /^Managed save: +no$/m.test(info) ? 'stopped' : 'unknown';
}
