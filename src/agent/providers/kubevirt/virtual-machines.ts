/** Looks up this site's machines and controls their power. */
import {
  ProviderError,
  type PowerControl,
  type PowerState,
  type PowerTarget,
} from '../../sdk/infra-provider';
import { pause } from '../../sdk/wait';
import type { NamespaceClient } from './namespace-client';
import { LABELS, machineName, type Resource } from './resources';

export interface Observed {
  readonly name: string;
  readonly machine: Resource | undefined;
  readonly instance: Resource | undefined;
}

const POWER_LIMIT_MS = 55_000;

/** A machine that is not halted may start at any moment, so it never counts as stopped. */
export function powerStateOf({ machine, instance }: Observed): PowerState {
  if (instance !== undefined) {
    return instance.status?.phase === 'Running' ? 'running' : 'unknown';
  }
  if (machine === undefined) {
    return 'absent';
  }
  return machine.spec?.runStrategy === 'Halted' && machine.status?.printableStatus === 'Stopped'
    ? 'stopped'
    : 'unknown';
}

export class VirtualMachines implements PowerControl {
  constructor(
    private readonly client: NamespaceClient,
    private readonly site: string,
    private readonly pollMs: number,
  ) {}

  refOf(requestId: string): string {
    return `${this.site}/${this.client.namespace}/${machineName(requestId)}`;
  }

  async observe({ requestId, machineRef }: PowerTarget, signal: AbortSignal): Promise<Observed> {
    if (machineRef !== this.refOf(requestId)) {
      throw new ProviderError(
        'DEPENDENCY',
        `${machineRef} was created with a different AGENT_SITE or KUBEVIRT_NAMESPACE`,
      );
    }
    const name = machineName(requestId);
    const machine = await this.client.get('VirtualMachine', name, signal);
    if (machine !== undefined && machine.metadata.labels?.[LABELS.site] !== this.site) {
      throw new ProviderError('INVALID_CONFIG', `VirtualMachine ${name} has a different owner`);
    }
    return { name, machine, instance: await this.client.get('VirtualMachineInstance', name, signal) };
  }

  /** Polls until `pending` returns undefined. Otherwise it describes what is still awaited. */
  async wait(
    target: PowerTarget,
    signal: AbortSignal,
    limitMs: number,
    pending: (observed: Observed) => Promise<string | undefined> | string | undefined,
  ): Promise<Observed> {
    const deadline = performance.now() + limitMs;
    for (;;) {
      const observed = await this.observe(target, signal);
      const awaited = await pending(observed);
      if (awaited === undefined) {
        return observed;
      }
      if (performance.now() > deadline) {
        const hint = `kubectl -n ${this.client.namespace} describe vm,vmi,dv ${observed.name}`;
        throw new ProviderError('DEPENDENCY', `timed out waiting for ${awaited}; run \`${hint}\``);
      }
      await pause(this.pollMs, signal);
    }
  }

  async state(target: PowerTarget, signal: AbortSignal): Promise<PowerState> {
    return powerStateOf(await this.observe(target, signal));
  }

  on(target: PowerTarget, signal: AbortSignal): Promise<void> {
    return this.start(target, signal, false);
  }

  cycle(target: PowerTarget, signal: AbortSignal): Promise<void> {
    return this.start(target, signal, true);
  }

  async stop(target: PowerTarget, signal: AbortSignal): Promise<void> {
    const { name, machine } = await this.observe(target, signal);
    if (machine === undefined) {
      return;
    }
    await this.client.patch(
      { kind: 'VirtualMachine', metadata: { name }, spec: { runStrategy: 'Halted' } },
      signal,
    );
    await this.wait(target, signal, POWER_LIMIT_MS, (now) =>
      powerStateOf(now) === 'stopped' ? undefined : 'the machine to stop',
    );
  }

  async keepRunning({ metadata: { name }, spec }: Resource, signal: AbortSignal): Promise<void> {
    if (spec?.runStrategy !== 'Always') {
      await this.client.patch(
        { kind: 'VirtualMachine', metadata: { name }, spec: { runStrategy: 'Always' } },
        signal,
      );
    }
  }

  /** KubeVirt replaces a deleted instance once it has stopped. */
  async restart(
    { metadata: { name, uid, deletionTimestamp } }: Resource,
    signal: AbortSignal,
  ): Promise<void> {
    if (deletionTimestamp === undefined) {
      await this.client.delete('VirtualMachineInstance', name, signal, { uid });
    }
  }

  private async start(target: PowerTarget, signal: AbortSignal, restart: boolean): Promise<void> {
    const { machine, instance } = await this.observe(target, signal);
    if (machine === undefined) {
      return;
    }
    await this.keepRunning(machine, signal);
    const old = restart ? instance : undefined;
    if (old !== undefined) {
      await this.restart(old, signal);
    }
    await this.wait(target, signal, POWER_LIMIT_MS, (now) =>
      powerStateOf(now) === 'running' && now.instance?.metadata.uid !== old?.metadata.uid
        ? undefined
        : 'the machine to start',
    );
  }
}
