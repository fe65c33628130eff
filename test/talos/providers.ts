/** Providers over the machines under test. They create and destroy nothing. */
import {
  ProviderError,
  type InfraProvider,
  type InventoryMachine,
  type Work,
} from '../../src/agent/sdk/infra-provider';
import type { TalosMachine } from './machines';

/** Lists machines as a tenant's own. */
export function inventoryProvider(machines: readonly TalosMachine[]): InfraProvider {
  const inventory = machines.map(({ uuid, address }) => ({
    machineRef: uuid,
    machineId: uuid,
    addresses: [address],
  }));
  const refuse = (): Promise<never> =>
    Promise.reject(
      new ProviderError('INVALID_CONFIG', 'This provider only lists existing machines.', {
        retryable: false,
      }),
    );
  return { list: () => Promise.resolve(inventory), provision: refuse, deprovision: refuse };
}

/** Serves each machine request with a free machine, whatever shape and Talos version it asks for. */
export class PoolProvider implements InfraProvider {
  private readonly assigned = new Map<string, InventoryMachine>();

  /** @param requireMaintenanceMode rejects unless the machine at this address is in maintenance mode. */
  constructor(
    private readonly machines: readonly TalosMachine[],
    private readonly requireMaintenanceMode: (address: string) => Promise<unknown>,
  ) {}

  async provision({ request, progress }: Work): Promise<InventoryMachine> {
    const machine = this.assigned.get(request.id) ?? this.assign(request.id);
    await progress('assign', 1, 1, 'Assigning a test machine', machine.machineRef);
    return machine;
  }

  /** A machine counts as destroyed once Quorate has wiped it. Until then, the server retries the request. */
  async deprovision({ request }: Work): Promise<void> {
    for (const address of this.assigned.get(request.id)?.addresses ?? []) {
      await this.requireMaintenanceMode(address).catch(() => {
        throw new ProviderError('DEPENDENCY', `${address} is not back in maintenance mode yet.`);
      });
    }
    this.assigned.delete(request.id);
  }

  list(): Promise<readonly InventoryMachine[]> {
    return Promise.resolve([...this.assigned.values()]);
  }

  private assign(requestId: string): InventoryMachine {
    const taken = [...this.assigned.values()].map(({ machineId }) => machineId);
    const free = this.machines.find(({ uuid }) => !taken.includes(uuid));
    if (free === undefined) {
      throw new ProviderError('CAPACITY_DEPLETED', 'All control-plane machines of the test are in use.');
    }
    const machine = { machineRef: requestId, machineId: free.uuid, addresses: [free.address], requestId };
    this.assigned.set(requestId, machine);
    return machine;
  }
}
