/** Validates a capacity report as the server does, and compares it with a machine that the agent has created. */
import type {
  Capacity,
  FailureDomainCapacity,
  Machine,
} from '../../generated/proto/quorate/provider/v1/provider';
import { BrokenPromise } from './promises';

const MOST_DOMAINS = 256;
const LONGEST_DOMAIN = 63;
const LONGEST_ID = 200;
const RESOURCES = ['memory', 'cpus', 'storage', 'addresses'] as const;

function domainFaults(domain: FailureDomainCapacity): string[] {
  const faults = RESOURCES.flatMap((kind) => {
    const { id = '', total = 0n, promised = 0n, available = 0n, machineLimit = 0n } = domain[kind] ?? {};
    const isHuge = [total, promised, available, machineLimit].some(
      (amount) => amount > Number.MAX_SAFE_INTEGER,
    );
    return [
      ...(id.length > LONGEST_ID ? [`${kind}.id is longer than ${LONGEST_ID} characters`] : []),
      ...(isHuge ? [`an amount of ${kind} is not below 2^53`] : []),
    ];
  });
  const isLong = domain.name.length > LONGEST_DOMAIN;
  return [...faults, ...(isLong ? [`its name is longer than ${LONGEST_DOMAIN} characters`] : [])].map(
    (fault) => `in ${JSON.stringify(domain.name)}, ${fault}`,
  );
}

export function describeCapacity({ failureDomains }: Capacity, { failureDomain }: Machine): string {
  const names = failureDomains.map(({ name }) => name);
  const faults = [
    ...(names.length > MOST_DOMAINS ? [`it has more than ${MOST_DOMAINS} failure domains`] : []),
    ...(new Set(names).size < names.length ? ['two failure domains have the same name'] : []),
    ...(names.includes(failureDomain)
      ? []
      : [`it lacks ${JSON.stringify(failureDomain)}, the machine's failure domain`]),
    ...failureDomains.flatMap(domainFaults),
  ];
  if (faults.length > 0) {
    throw new BrokenPromise(faults.join('; '));
  }
  return 'did';
}
