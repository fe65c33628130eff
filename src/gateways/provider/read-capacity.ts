/** Validates a capacity report. An invalid one is ignored, so that it cannot cost a provider its heartbeat. */
import {
  RESOURCE_KINDS,
  type CapacityReport,
  type DomainCapacity,
  type Resource,
} from '../../domain/capacity/capacity-report';
import type * as wire from '../../generated/proto/quorate/provider/v1/provider';
import { warningOf } from '../../modules/providers/machines/inventory-warning';
import { readAtMost, readText, readWords, refuse } from './read-fields';

const MAX_DOMAINS = 256;
const MAX_NAME = 63;
const MAX_TEXT = 200;

export function readCapacity(
  capacity: wire.Capacity | undefined,
  providerId: string,
  now: Date,
): { readonly capacity?: CapacityReport; readonly capacityWarning?: string } {
  try {
    return capacity === undefined
      ? {}
      : { capacity: { reportedAt: now.toISOString(), domains: readDomains(capacity, providerId) } };
  } catch (error) {
    return { capacityWarning: warningOf(error) };
  }
}

function readDomains({ failureDomains }: wire.Capacity, providerId: string): DomainCapacity[] {
  const list = 'capacity.failure_domains';
  if (failureDomains.length === 0) {
    return refuse(list, 'Empty.', 'Send at least one, or omit the capacity.');
  }
  return readAtMost(list, failureDomains, MAX_DOMAINS).map((domain, index) => {
    const path = `${list}[${index}]`;
    const name = readText(`${path}.name`, domain.name, MAX_NAME);
    if (failureDomains.findIndex((other) => other.name === name) < index) {
      return refuse(`${path}.name`, 'Duplicate name.', 'Send each failure domain once.');
    }
    const problem = readWords(domain.problem ?? '', MAX_TEXT);
    const resources = RESOURCE_KINDS.flatMap((kind) => {
      const resource = domain[kind];
      if (resource === undefined) {
        return [];
      }
      const shared = readText(`${path}.${kind}.id`, resource.id ?? '', MAX_TEXT);
      const id = shared === '' ? `own ${kind} ${providerId} ${name}` : `shared ${kind} ${shared}`;
      return [[kind, readResource(`${path}.${kind}`, resource, id)] as const];
    });
    return { name, ...(problem !== '' && { problem }), ...Object.fromEntries(resources) };
  });
}

function readResource(path: string, resource: wire.Resource, id: string): Resource {
  const { available, machineLimit, exemptsRepairs } = resource;
  const amount = (field: string, value: bigint): number =>
    value <= Number.MAX_SAFE_INTEGER
      ? Number(value)
      : refuse(`${path}.${field}`, 'Not below 2^53.', 'Send 0 for a negative amount.');
  return {
    id,
    total: amount('total', resource.total),
    promised: amount('promised', resource.promised),
    ...(available !== undefined && { available: amount('available', available) }),
    ...(machineLimit !== undefined && { machineLimit: amount('machine_limit', machineLimit) }),
    ...(exemptsRepairs === true && { exemptsRepairs }),
  };
}
