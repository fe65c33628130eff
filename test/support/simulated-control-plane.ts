/** One control-plane machine of a simulated data center, driven through the Talos API. */
import type { MachineConfigInput } from '../../src/domain/machine-config/machine-config-input';
import type { SecretsBundle } from '../../src/domain/machine-config/secrets/secrets-bundle';
import type { PutMachineBody } from '../../src/simulator/control-api/control-api-types';
import type { SimulatedDataCenter } from '../../src/simulator/simulated-data-center';
import { renderConfig, TALOS_VERSION, TalosCaller, until } from './simulated-cloud';

export const SLOW_MS = 100_000;

export interface ContainerStatus {
  readonly containerID?: string;
  readonly ready: boolean;
  readonly restartCount: number;
  readonly state: { readonly waiting?: { readonly reason: string } };
}

export const patched = (patch: object): Partial<MachineConfigInput> => ({
  patches: [{ name: 'test', weight: 900, origin: 'managed', content: JSON.stringify(patch) }],
});

export class ControlPlaneMachine {
  private constructor(
    readonly name: string,
    private readonly secrets: SecretsBundle,
    readonly maintenance: TalosCaller,
    readonly talos: TalosCaller,
  ) {}

  static async add(
    cloud: SimulatedDataCenter,
    name: string,
    secrets: SecretsBundle,
    body: Partial<PutMachineBody> = {},
  ): Promise<ControlPlaneMachine> {
    const { machine } = await cloud.put(name, { talosVersion: TALOS_VERSION, ...body });
    await until('maintenance mode', async () => cloud.find(name)?.stage === 'maintenance');
    return new ControlPlaneMachine(
      name,
      secrets,
      TalosCaller.insecure(machine),
      await TalosCaller.secure(machine, secrets),
    );
  }

  config(over: Partial<MachineConfigInput> = {}): string {
    return renderConfig(this.secrets, this.name, { kubernetesVersion: '1.34.3', ...over });
  }

  async install(over: Partial<MachineConfigInput> = {}): Promise<void> {
    await this.maintenance.apply(this.config(over));
  }

  async bootstrap(snapshot?: Buffer): Promise<void> {
    await until('etcd waits', async () => (await this.talos.services()).etcd === 'Preparing', SLOW_MS);
    if (snapshot !== undefined) {
      await this.talos.recover(snapshot);
    }
    await this.talos.bootstrap(snapshot !== undefined);
    await this.ready();
  }

  async ready(): Promise<void> {
    const isReady = async (): Promise<boolean> => {
      const { stage, ready } = await this.talos.status();
      return stage === 'running' && ready;
    };
    await until(`${this.name} is ready`, isReady, SLOW_MS);
  }

  async container(component: string): Promise<ContainerStatus> {
    const { containerStatuses } = await this.talos.get<{ containerStatuses: [ContainerStatus] }>(
      'k8s',
      'StaticPodStatuses.kubernetes.talos.dev',
      `kube-system/${component}-${this.name}`,
    );
    return containerStatuses[0];
  }

  close(): void {
    this.maintenance.close();
    this.talos.close();
  }
}
