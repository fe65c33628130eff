/** Writes and reads the service addresses in the workers' firewalls, which are their only record on Proxmox. */
import { ProviderError, type ServiceAddress } from '../../../sdk/infra-provider';
import { messageOf } from '../../../sdk/provider-connection';
import { mayHaveBooted } from '../first-boot';
import { OwnedVm } from '../owned-vm';
import { inBatches, type ProxmoxApi } from '../proxmox-api';
import type { SiteOptions } from '../proxmox-options';
import { addressOf } from '../vm-config';
import type { Machine, VmFinder } from '../vm-finder';
import { OWN_SET, SERVICE_SET } from './firewall-rules';
import { HOST_MARKER, MARKER_POLLS, readMarkers, serviceMarkerOf } from './guard';
import type { SiteEgress } from './egress-rules';
import { isUsable, protect, readFleet, readSet, type Fleet } from './protect';
import { readSetNames } from './sync-firewall';

interface Worker {
  readonly machine: Machine;
  readonly hasServiceSet: boolean;
  /** The entries of its set of service addresses. */
  readonly served: readonly string[];
  /** The entries of its source filter, without its own address. */
  readonly sources: readonly string[];
}

/** The addresses that a worker should have. */
type WantedBy = (worker: Worker) => string[];
/** Replaces the addresses in a worker's firewall, and returns whether that succeeded. */
type WriteAddresses = (worker: Worker, addresses: readonly string[]) => Promise<boolean>;

const heldBy = ({ served, sources }: Worker): string[] => [...new Set([...served, ...sources])];

export class ServiceFirewalls {
  constructor(
    private readonly finder: VmFinder,
    private readonly options: SiteOptions,
    private readonly egress: SiteEgress,
  ) {}

  /**
   * Gives each worker exactly the addresses of its cluster. Workers on offline hosts are skipped, so that their
   * replacements still get the addresses.
   */
  async assign(api: ProxmoxApi, all: readonly ServiceAddress[]): Promise<void> {
    const fleet = await readFleet(api, this.finder, await this.finder.survey(api), this.options, this.egress);
    const unusable = all.filter(({ address }) => !isUsable(fleet, this.options, address));
    const wantedBy = ({ machine }: Worker): string[] =>
      all.flatMap((one) =>
        one.clusterId === machine.identity.clusterId && !unusable.includes(one) ? one.address : [],
      );
    const failures = unusable.map(
      ({ address }) => `${address} is assigned to a cluster, but is no free address of the machines' subnet`,
    );
    const write = (worker: Worker, addresses: readonly string[]): Promise<boolean> =>
      protect(api, worker.machine, fleet, this.options, addresses).then(
        () => true,
        (error: unknown) => {
          failures.push(messageOf(error));
          return false;
        },
      );
    const workers = await this.readWorkers(api, fleet);
    // Removals come first, so that no two clusters ever have one address.
    const unreleased = await removeSurplus(workers, wantedBy, write);
    await addMissing(workers, wantedBy, write, unreleased);
    if (failures[0] !== undefined) {
      throw new ProviderError('DEPENDENCY', failures[0]);
    }
    const guarded = workers.filter((worker) => worker.hasServiceSet || wantedBy(worker).length > 0);
    await inBatches([...new Set(guarded.map(({ machine }) => machine.host))], (host) =>
      awaitGuard(
        api,
        host,
        guarded.filter(({ machine }) => machine.host === host),
        wantedBy,
      ),
    );
  }

  /** @throws if a worker cannot be read, or the range has an address that is in use. */
  async list(api: ProxmoxApi): Promise<ServiceAddress[]> {
    const fleet = await readFleet(
      api,
      this.finder,
      await this.finder.settledSurvey(api),
      this.options,
      this.egress,
    );
    const unread = fleet.survey.unread.find(({ cause }) => cause !== 'creating');
    if (unread !== undefined) {
      throw new ProviderError('DEPENDENCY', `no release is confirmed while ${unread.reason}`);
    }
    const used = this.options.serviceRange.find((one) => !isUsable(fleet, this.options, one));
    if (used !== undefined) {
      throw new ProviderError(
        'INVALID_CONFIG',
        `PROXMOX_SERVICE_ADDRESSES contains ${used}, which a host or a VM has`,
      );
    }
    return (await this.readWorkers(api, fleet)).flatMap((worker) =>
      heldBy(worker)
        .filter((address) => isUsable(fleet, this.options, address))
        .map((address) => ({ address, clusterId: worker.machine.identity.clusterId })),
    );
  }

  /** Reads the workers' firewalls. It skips VMs before their first boot, because provisioning still writes theirs. */
  private readWorkers(api: ProxmoxApi, { machines }: Fleet): Promise<Worker[]> {
    const workers = machines.filter(
      ({ identity, config }) => !identity.isControlPlane && mayHaveBooted(config),
    );
    return inBatches(workers, async (machine) => {
      const vm = new OwnedVm(api, machine, machine.identity);
      const names = await readSetNames(vm);
      const read = async (name: string): Promise<string[]> => (names.includes(name) ? readSet(vm, name) : []);
      return {
        machine,
        hasServiceSet: names.includes(SERVICE_SET),
        served: await read(SERVICE_SET),
        sources: (await read(OWN_SET)).filter((one) => one !== addressOf(machine.config)),
      };
    });
  }
}

/** Removes the addresses that workers should no longer have, and returns those whose removal failed. */
async function removeSurplus(
  workers: readonly Worker[],
  wantedBy: WantedBy,
  write: WriteAddresses,
): Promise<string[]> {
  const unreleased = await inBatches(workers, async (worker) => {
    const surplus = heldBy(worker).filter((one) => !wantedBy(worker).includes(one));
    const kept = heldBy(worker).filter((one) => wantedBy(worker).includes(one));
    const isReleased = surplus.length === 0 || (await write(worker, kept));
    return isReleased ? [] : surplus;
  });
  return unreleased.flat();
}

/** Adds the addresses that workers lack, except those that another cluster has not released. */
async function addMissing(
  workers: readonly Worker[],
  wantedBy: WantedBy,
  write: WriteAddresses,
  unreleased: readonly string[],
): Promise<void> {
  await inBatches(workers, async (worker) => {
    const wanted = wantedBy(worker).filter(
      (one) => heldBy(worker).includes(one) || !unreleased.includes(one),
    );
    const hasAll = wanted.every((one) => worker.served.includes(one) && worker.sources.includes(one));
    if (!hasAll) {
      await write(worker, wanted);
    }
  });
}

/**
 * Waits until the host's guard enforces the new addresses, because only the guard cuts established connections of a
 * released one. It does not wait for a host without a running guard; the audit reports that host.
 */
async function awaitGuard(
  api: ProxmoxApi,
  host: string,
  workers: readonly Worker[],
  wantedBy: WantedBy,
): Promise<void> {
  for (let poll = 1; ; poll += 1) {
    const markers = await readMarkers(api, host);
    const late = workers.find(
      (worker) => !markers.has(serviceMarkerOf(worker.machine.vmid, wantedBy(worker))),
    );
    if (late === undefined || !markers.has(HOST_MARKER)) {
      return;
    }
    if (poll === MARKER_POLLS) {
      const message = `the guard on ${host} has other addresses for VM ${late.machine.vmid}; install it again, or see \`journalctl -u quorate-guard\` there`;
      throw new ProviderError('DEPENDENCY', message);
    }
    await api.pause();
  }
}
