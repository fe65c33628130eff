import type { MachineFacts } from '../../domain/machine/machine-facts';
import { EndpointDirectory } from '../../gateways/kube/endpoint-directory';
import { BoundedCache } from '../../platform/bounded-cache';
import { within } from '../../platform/within';
import { CONFIG_MARKS, mayExist, rowHasConfig } from './has-config';
import type { SystemPrisma } from './prisma-clients';

/** A name is looked up at most this often per process; machines change rarely and a dead one is skipped by dialling. */
const FRESH_MS = 2_000;
/** While the database does not answer, what it said last leads on. */
const LAST_KNOWN_MS = 24 * 3_600_000;
const NAMES = 5_000;
/** So long it may take to answer; a client gives up after ten seconds. */
const ANSWER_MS = 2_000;
/** Looks that it has not answered: no more are left with one that answers none. */
const MOST_LOOKS = 5_000;

interface Endpoints {
  readonly ready: readonly string[];
  readonly others: readonly string[];
}

export class PrismaEndpointDirectory extends EndpointDirectory {
  private readonly fresh: BoundedCache<Promise<Endpoints>>;
  private readonly known: BoundedCache<Endpoints>;
  private looks = 0;

  constructor(
    private readonly prisma: SystemPrisma,
    now: () => number = () => performance.now(),
  ) {
    super();
    this.fresh = new BoundedCache({ maxEntries: NAMES, maxAgeMs: FRESH_MS, now });
    this.known = new BoundedCache({ maxEntries: NAMES, maxAgeMs: LAST_KNOWN_MS, now });
  }

  async resolve(endpointHost: string): Promise<readonly string[]> {
    const { ready, others } = await (this.fresh.get(endpointHost) ?? this.ask(endpointHost));
    return [...shuffled(ready), ...shuffled(others)];
  }

  async ports(): Promise<ReadonlyMap<number, string>> {
    const clusters = await this.inTime(() =>
      this.prisma.cluster.findMany({ select: { gatewayPort: true, endpointHost: true } }),
    );
    return new Map(
      clusters.flatMap(({ gatewayPort, endpointHost }) =>
        gatewayPort === null ? [] : [[gatewayPort, endpointHost]],
      ),
    );
  }

  private ask(endpointHost: string): Promise<Endpoints> {
    const asked = this.inTime(() => this.look(endpointHost)).then(
      (found) => {
        // Names that nobody has are for strangers to make up, without end.
        if (found.ready.length + found.others.length > 0) {
          this.known.set(endpointHost, found);
        } else {
          this.known.delete(endpointHost);
        }
        return found;
      },
      (error: unknown) => {
        const last = this.known.get(endpointHost);
        if (last === undefined) {
          throw error;
        }
        return last;
      },
    );
    this.fresh.set(endpointHost, asked);
    asked.catch(() => this.fresh.delete(endpointHost));
    return asked;
  }

  private async inTime<T>(query: () => Promise<T>): Promise<T> {
    if (this.looks >= MOST_LOOKS) {
      throw new Error('the database answers nothing');
    }
    this.looks += 1;
    return within(
      ANSWER_MS,
      query().finally(() => (this.looks -= 1)),
    );
  }

  private async look(endpointHost: string): Promise<Endpoints> {
    const cluster = await this.prisma.cluster.findUnique({ where: { endpointHost }, select: { id: true } });
    if (cluster === null) {
      return { ready: [], others: [] };
    }
    const sets = await this.prisma.machineSet.findMany({
      where: { clusterId: cluster.id, role: 'control-plane' },
      select: { id: true },
    });
    const found = await this.prisma.machine.findMany({
      where: { clusterId: cluster.id, machineSetId: { in: sets.map((s) => s.id) } },
      select: { ...CONFIG_MARKS, kubernetesEndpoint: true, goneAt: true },
    });
    const machines = found.filter(mayExist).filter(rowHasConfig);
    const answers = (m: { facts: unknown }): boolean =>
      (m.facts as Partial<MachineFacts>).kubernetesReady === true;
    const endpoints = (which: boolean): string[] =>
      machines.filter((m) => answers(m) === which).map((m) => m.kubernetesEndpoint);
    return { ready: endpoints(true), others: endpoints(false) };
  }
}

/** Or the first machine would carry all connections. */
function shuffled(endpoints: readonly string[]): string[] {
  const turned = endpoints.map((endpoint) => ({ endpoint, at: Math.random() }));
  return turned.sort((a, b) => a.at - b.at).map(({ endpoint }) => endpoint);
}
