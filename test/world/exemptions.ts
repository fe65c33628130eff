/** Every case in which the simulation accepts what an invariant forbids. A run counts and prints them. */

const EXEMPTIONS = {
  recentFault: 'another voter of the cluster failed less than 15 seconds before the action',
  singleMemberRestart:
    'the only etcd member was restarted, or once without an API server beside its failed successor',
  requestedRebuild: 'a user had the only etcd member replaced',
  blindRepair: 'an operator power-cycled a control plane of which no machine answered',
  thawedServer: 'a suspended server sent a stale config',
  deniedMachine: 'a machine was silent for as long as its provider denied it',
  faultBeforeRestore: 'a control-plane machine failed shortly before a restore that took no backup',
  acceptedDowntime: 'an operator restarted the only machine, which had a backup',
  tenantReplacedWorker: 'the tenant replaced one of too many unhealthy workers',
} as const;

type Exemption = keyof typeof EXEMPTIONS;

export class Exemptions {
  private readonly counts = new Map<Exemption, number>();

  /** Call it only for a violation. Counts the first of the cases that applies, and returns whether one does. */
  excuse(cases: Readonly<Partial<Record<Exemption, boolean>>>): boolean {
    const name = (Object.keys(cases) as Exemption[]).find((one) => cases[one] === true);
    if (name !== undefined) {
      this.increase(name, 1);
    }
    return name !== undefined;
  }

  get applied(): readonly Exemption[] {
    return [...this.counts.keys()];
  }

  add(other: Exemptions): void {
    other.counts.forEach((count, name) => this.increase(name, count));
  }

  describe(): string {
    return Object.entries(EXEMPTIONS)
      .map(
        ([name, when]) =>
          `exemption ${name} applied ${this.counts.get(name as Exemption) ?? 0} times: ${when}`,
      )
      .join('\n');
  }

  private increase(name: Exemption, count: number): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + count);
  }
}
