/** Keeps a site's clusters isolated from each other, and knows whether they are. */
import { ProviderError } from '../../../sdk/infra-provider';
import { messageOf } from '../../../sdk/provider-connection';
import type { Host } from '../cluster-view';
import { mayHaveBooted } from '../first-boot';
import type { OwnedVm } from '../owned-vm';
import { inBatches, type ProxmoxApi } from '../proxmox-api';
import type { SiteOptions } from '../proxmox-options';
import type { Machine, Survey, VmFinder } from '../vm-finder';
import { findGaps, type Gap } from './find-gap';
import { findOldGuards } from './guard';
import type { SiteEgress } from './egress-rules';
import { isFirewallOn, protect, readFleet, type Fleet } from './protect';

/** From the weakest to the strongest. `partial` means that Proxmox's firewall is in force, but crafted frames or old blocks may pass. */
const LEVELS = ['none', 'partial', 'full'] as const;
type Level = (typeof LEVELS)[number];

function levelOf(gaps: readonly Gap[]): Level {
  if (gaps.length === 0) {
    return 'full';
  }
  return gaps.every(({ isPartial }) => isPartial) ? 'partial' : 'none';
}

/** An old guard is only a warning, so that an upgrade of Quorate stops no class from growing. */
function describeOldGuards(hosts: readonly Host[]): string[] {
  const names = hosts.map(({ name }) => name).join(', ');
  return hosts.length === 0
    ? []
    : [
        `the guard on ${names} lets ICMP errors pass between clusters and leaves a migrated machine open for some seconds; install it again, as "Install the guard" in docs/how-to/proxmox.md describes`,
      ];
}

const describeUnresolved = (names: readonly string[]): string[] =>
  names.length === 0
    ? []
    : [
        `the agent cannot resolve ${names.join(', ')}, so new machines cannot reach that at a private address`,
      ];

export class SiteIsolation {
  /** The result of the last audit. */
  level: Level = 'none';

  constructor(
    private readonly finder: VmFinder,
    private readonly options: SiteOptions,
    private readonly egress: SiteEgress,
  ) {}

  /** Gives the VM its firewall, and admits it to those of its cluster's other machines. */
  async admit(api: ProxmoxApi, { identity, label }: OwnedVm): Promise<void> {
    const fleet = await this.fleetOf(api, await this.finder.survey(api));
    const cluster = fleet.machines.filter((one) => one.identity.clusterId === identity.clusterId);
    const own = cluster.find((one) => one.identity.uuid === identity.uuid && one.isInPool);
    if (own === undefined) {
      throw new ProviderError('DEPENDENCY', `cannot read ${label} to set up its firewall`);
    }
    const gaps = this.level === 'none' ? [] : await findGaps(api, fleet.survey.hosts, this.options, [own]);
    if (LEVELS.indexOf(levelOf(gaps)) < LEVELS.indexOf(this.level)) {
      // The server assigned this request while it believed in the higher level.
      this.level = levelOf(gaps);
      throw new ProviderError('DEPENDENCY', `clusters are no longer isolated: ${gaps[0]?.reason ?? ''}`, {
        retryAfterSeconds: 60,
      });
    }
    // A new VM may have inherited the firewall of an earlier one with its ID, including another cluster's addresses.
    await protect(api, own, fleet, this.options, mayHaveBooted(own.config) ? undefined : []);
    // A firewall that is still off is being written by another agent. The next audit repeats and reports what fails here.
    const others = await inBatches(
      cluster.filter((one) => one !== own),
      async (one) => ((await isFirewallOn(api, one).catch(() => false)) ? [one] : []),
    );
    await this.protectAll(api, others.flat(), fleet);
  }

  /**
   * Repairs the machines' firewalls, updates `level`, and returns the problems.
   * @param mayRun whether a machine can have booted. The firewall of any other is being written by its request.
   */
  async audit(api: ProxmoxApi, survey: Survey, mayRun: (machine: Machine) => boolean): Promise<string[]> {
    try {
      const fleet = await this.fleetOf(api, survey);
      const booted = fleet.machines.filter(mayRun);
      const all = [
        ...(await this.protectAll(api, booted, fleet)),
        ...(await findGaps(api, survey.hosts, this.options, booted)),
      ];
      const gaps = await this.withoutDeparted(api, booted, all);
      this.level = levelOf(gaps);
      const consequence =
        this.level === 'partial' ? ', so offered classes get replacements but cannot grow' : '';
      // Network gaps often have one cause, so only the first is named.
      const named = [
        ...gaps.filter((gap) => !gap.isOfStorage).slice(0, 1),
        ...gaps.filter((gap) => gap.isOfStorage),
      ];
      const reasons = named.map(({ reason }) => reason).join('; ');
      return [
        ...(named.length === 0 ? [] : [`clusters are not isolated${consequence}: ${reasons}`]),
        ...describeUnresolved(fleet.egress.unresolved),
        ...describeOldGuards(await findOldGuards(api, survey.hosts)),
      ];
    } catch (error) {
      this.level = 'none';
      if (!(error instanceof ProviderError)) {
        throw error;
      }
      return [`cannot check the firewall: ${error.message}`];
    }
  }

  private async protectAll(api: ProxmoxApi, machines: readonly Machine[], fleet: Fleet): Promise<Gap[]> {
    const gaps = await inBatches(machines, (machine) =>
      protect(api, machine, fleet, this.options).then(
        () => [],
        (error: unknown) => [{ reason: messageOf(error), isPartial: false, vmid: machine.vmid }],
      ),
    );
    return gaps.flat();
  }

  /** A VM that was deleted or migrated during the audit is no gap. */
  private async withoutDeparted(api: ProxmoxApi, machines: readonly Machine[], gaps: Gap[]): Promise<Gap[]> {
    if (gaps.every(({ vmid }) => vmid === undefined)) {
      return gaps;
    }
    const now = this.finder.liveMachinesOf(await this.finder.settledSurvey(api));
    const stayed = machines.filter(({ vmid, host }) =>
      now.some((one) => one.vmid === vmid && one.host === host),
    );
    return gaps.filter((gap) => gap.vmid === undefined || stayed.some(({ vmid }) => vmid === gap.vmid));
  }

  private fleetOf(api: ProxmoxApi, survey: Survey): Promise<Fleet> {
    return readFleet(api, this.finder, survey, this.options, this.egress);
  }
}
