/** The leases of a cluster's controller managers and schedulers. */
import { COMPONENT_NAMES } from '../../../src/domain/kubernetes/components';
import type { LeaseFact } from '../../../src/domain/kubernetes/leader-leases';
import type { MachineFacts } from '../../../src/domain/machines/machine-facts';
import type { Etcd } from './etcd';
import type { Machine } from './machine';

const ELECTED = ['controllerManager', 'scheduler'] as const;
type Elected = (typeof ELECTED)[number];

const LEASE_MS = 15_000;
/** A broken controller manager renews its lease until it has started the controller that crashes it. */
const CRASHES_AFTER_MS = 10_000;

interface Term {
  readonly machine: Machine;
  readonly hostname: string;
  readonly process: string;
  readonly since: number;
  renewedAt: number;
}

const processOf = ({ id, boots, kubernetes }: Machine, name: Elected, now: number): string =>
  `${id}-${boots}-${kubernetes.containerId(name, now)}`;

export class LeaderLeases {
  private readonly terms = new Map<Elected, Term>();

  /** Call it regularly, with the machines of the etcd cluster. */
  elect(etcd: Etcd, machines: readonly Machine[], now: number): void {
    const serving = machines.filter(
      (m) =>
        m.isUp &&
        !m.isStalled &&
        m.kubernetes.isReady('apiServer', now) &&
        etcd.seenFrom(m.id).leaderId !== undefined,
    );
    for (const name of ELECTED) {
      this.advance(
        name,
        serving.filter(({ kubernetes }) => kubernetes.isReady(name, now)),
        now,
      );
    }
  }

  facts(now: number): Pick<MachineFacts, 'leases' | 'expiredLeases'> {
    const terms = [...this.terms];
    const expiredLeases = terms.flatMap(([name, term]) =>
      now - term.renewedAt > LEASE_MS ? COMPONENT_NAMES[name] : [],
    );
    const leases = terms.map(([name, { hostname, process, renewedAt }]): [string, LeaseFact] => [
      COMPONENT_NAMES[name],
      { hostname, process, renewal: String(renewedAt) },
    ]);
    return { leases: Object.fromEntries(leases), ...(expiredLeases.length > 0 && { expiredLeases }) };
  }

  private advance(name: Elected, candidates: readonly Machine[], now: number): void {
    const term = this.terms.get(name);
    if (
      term !== undefined &&
      candidates.includes(term.machine) &&
      term.process === processOf(term.machine, name, now)
    ) {
      term.renewedAt = now;
      if (
        name === 'controllerManager' &&
        term.machine.breakage === 'leader' &&
        now - term.since >= CRASHES_AFTER_MS
      ) {
        term.machine.kubernetes.restartContainer(name, now, 'crash');
      }
      return;
    }
    // The standbys win in turn. That draws no random number, and a changed member does not always win at once.
    const machine = candidates[(candidates.findIndex((m) => m === term?.machine) + 1) % candidates.length];
    if (machine !== undefined && now - (term?.renewedAt ?? -Infinity) >= LEASE_MS) {
      const hostname = machine.config?.hostname ?? '';
      this.terms.set(name, {
        machine,
        hostname,
        process: processOf(machine, name, now),
        since: now,
        renewedAt: now,
      });
    }
  }
}
