/** What closing a failure domain does to repairs, and what a reboot of its host would cost each cluster. */
import { quorumOf } from '../quorum/etcd-membership';
import { counted } from '../shared/counted';
import { findClosed, knownDomains } from './closed-domains';
import { largestFirst } from './count-room';
import { isSameHost, replaceMachinesOf, usableDomains, type ProviderLoad } from './evaluate-capacity';
import { RoomLedger } from './room-ledger';

/** One cluster's machines of one role, of which at least one is on the host. */
export interface HostedMachines {
  /** As `TENANT/CLUSTER`. */
  readonly cluster: string;
  readonly role: 'control-plane' | 'worker';
  readonly here: number;
  readonly total: number;
  readonly readyElsewhere: number;
  /** How many of those on the host have a data disk. */
  readonly dataDisks: number;
}

export interface RebootCost {
  readonly cluster: string;
  readonly role: HostedMachines['role'];
  readonly machines: number;
  /** The cluster would lose its API, or its last ready worker. */
  readonly isOutage: boolean;
  readonly message: string;
}

export interface Closing {
  readonly domain: string;
  readonly named: readonly ProviderLoad[];
  /** Every provider of the platform. */
  readonly all: readonly ProviderLoad[];
  readonly now: Date;
}

/** A provider's own name for the host. */
export interface HostUser {
  readonly provider: ProviderLoad;
  readonly domain: string;
}

/** The named providers, and the others that report the same host. A reboot stops the machines of them all. */
export function findHostUsers({ domain, named, all, now }: Closing): HostUser[] {
  const hosts = named.flatMap((one) => usableDomains(one, now)?.find(({ name }) => name === domain) ?? []);
  return all.flatMap((provider) => {
    const shared = usableDomains(provider, now)?.find((own) => hosts.some((host) => isSameHost(own, host)));
    const own = named.includes(provider) ? domain : shared?.name;
    return own === undefined ? [] : { provider, domain: own };
  });
}

/** Outages come first. */
export const judgeReboot = (hosted: readonly HostedMachines[]): RebootCost[] =>
  hosted
    .map((one) => ({
      cluster: one.cluster,
      role: one.role,
      machines: one.here,
      ...(one.role === 'worker' ? costOfWorkers(one) : costOfMembers(one)),
    }))
    .sort((a, b) => Number(b.isOutage) - Number(a.isOutage));

type Cost = Pick<RebootCost, 'isOutage' | 'message'>;

function costOfMembers({ total, readyElsewhere }: HostedMachines): Cost {
  const left = `${readyElsewhere} of ${total} members would be ready`;
  if (readyElsewhere >= quorumOf(total)) {
    return { isOutage: false, message: `its API would keep serving: ${left}` };
  }
  return { isOutage: true, message: `its API would be down: ${total === 1 ? 'it has one machine' : left}` };
}

function costOfWorkers({ total, readyElsewhere, dataDisks }: HostedMachines): Cost {
  const disks = dataDisks === 0 ? '' : `, and ${counted(dataDisks, 'data disk')} would be away`;
  return {
    isOutage: readyElsewhere === 0,
    message: `${readyElsewhere} of ${counted(total, 'worker')} would be ready${disks}; no pod would be drained`,
  };
}

export function summarizeReboot(domain: string, costs: readonly RebootCost[]): string {
  const machines = costs.reduce((sum, cost) => sum + cost.machines, 0);
  if (machines === 0) {
    return `No cluster has a machine in ${domain}, so a reboot would interrupt none.`;
  }
  const outages = (role: RebootCost['role']): number =>
    costs.filter((cost) => cost.isOutage && cost.role === role).length;
  const apis = counted(outages('control-plane'), 'cluster');
  const workers = counted(outages('worker'), 'cluster');
  return `A reboot of ${domain} now would stop ${counted(machines, 'machine')}, take the API from ${apis}, and leave ${workers} without a ready worker.`;
}

export function warnOfClosing(closing: Closing): string[] {
  const { domain, named, now } = closing;
  const afterwards = closing.all.map((provider) =>
    named.includes(provider) ? withDomainClosed(provider, domain) : provider,
  );
  const closed = afterwards.filter(({ name }) => named.some((one) => one.name === name));
  const stillOpen = findHostUsers(closing).filter(
    (user) => !named.includes(user.provider) && findClosed(user.provider, user.domain) === undefined,
  );
  return [
    ...stillOpen.map(({ provider }) => `The provider ${provider.name} also places machines on this host.`),
    ...closed.flatMap((provider) => warnOfRepairs(provider, domain, now)),
    ...warnOfEvacuation({ ...closing, named: closed, all: afterwards }),
    ...named.flatMap((provider) => warnOfUnknownDomain(provider, domain)),
  ];
}

const withDomainClosed = (provider: ProviderLoad, name: string): ProviderLoad => ({
  ...provider,
  closed: [...provider.closed, { name, by: '', reason: '', at: '' }],
});

/** The smallest control plane with fault tolerance has this many machines. */
const MEMBERS = 3;

function warnOfRepairs(provider: ProviderLoad, domain: string, now: Date): string[] {
  const { name, placed, offeredClasses } = provider;
  const domains = usableDomains(provider, now);
  if (domains === undefined) {
    return [
      `The provider ${name} has no current report of its capacity, so its room for repairs is not known.`,
    ];
  }
  const open = domains.filter(({ problem }) => problem === undefined);
  const [largest] = largestFirst(placed);
  if (open.length === 0) {
    return [`Without ${domain}, the provider ${name} can create no machine, not even for a repair.`];
  }
  if (largest && new RoomLedger().place(open, { shape: largest.shape, isRepair: true }, 1) === 0) {
    return [`Without ${domain}, the provider ${name} has no room to repair its largest machine.`];
  }
  return offeredClasses.length === 0 && open.length < MEMBERS
    ? [
        `Without ${domain}, the provider ${name} has ${counted(open.length, 'failure domain')}. A control plane that is created or repaired meanwhile can get a majority in one, and keeps it.`,
      ]
    : [];
}

function warnOfEvacuation({ domain, named, all, now }: Closing): string[] {
  const [host] = named.flatMap((one) => usableDomains(one, now)?.find(({ name }) => name === domain) ?? []);
  const { machines = 0, left = 0 } = host === undefined ? {} : replaceMachinesOf(host, all, now);
  return left === 0
    ? []
    : [`The open hosts have no room for ${left} of the ${counted(machines, 'machine')} in ${domain}.`];
}

const warnOfUnknownDomain = (provider: ProviderLoad, domain: string): string[] =>
  knownDomains(provider).includes(domain)
    ? []
    : [`The provider ${provider.name} has never reported a failure domain ${domain}; check the name.`];
