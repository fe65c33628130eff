/** Converts a provider's capacity to its message. */
import type { Capacity, Resource } from '../../generated/proto/quorate/provider/v1/provider';
import type { DomainCapacity, ResourceCapacity } from './infra-provider';

const toAmount = (amount: number): bigint => BigInt(Math.max(0, Math.floor(amount)));

function toResource(resource: ResourceCapacity | undefined): Resource | undefined {
  if (resource === undefined) {
    return undefined;
  }
  const { id, total, promised, available, machineLimit, exemptsRepairs } = resource;
  return {
    id,
    total: toAmount(total),
    promised: toAmount(promised),
    available: available === undefined ? undefined : toAmount(available),
    machineLimit: machineLimit === undefined ? undefined : toAmount(machineLimit),
    exemptsRepairs,
  };
}

/** @throws RangeError if an amount is not finite. */
export const toCapacity = (domains: readonly DomainCapacity[]): Capacity => ({
  failureDomains: domains.map(({ name = '', problem, memory, cpus, storage, addresses }) => ({
    name,
    problem,
    memory: toResource(memory),
    cpus: toResource(cpus),
    storage: toResource(storage),
    addresses: toResource(addresses),
  })),
});
