import { LRUCache } from 'lru-cache';
import type { MachineFacts } from '../../../domain/machines/machine-facts';
import { EndpointRepository } from '../../../gateways/kube/endpoint.repository';
import { Prisma } from '../../../generated/prisma/client';
import { within } from '../../../platform/within';
import { mayExist, rowHasConfig } from '../../../database/statements/has-config';
import { requestProbes } from '../../../database/statements/request-probes';
import type { SystemPrisma } from '../../../database/prisma/prisma-clients';

/** How long the gateway caches a cluster's routes. Machines rarely change, and a dead one is skipped when dialing. */
const FRESH_MS = 2_000;
const PRELOAD_MS = 10_000;
/** How often one gateway asks the database for a probe of the same cluster. */
const PROBE_REQUEST_MS = 5_000;
const NAMES = 5_000;
/** How long the gateway waits for a route lookup in the database. Kubernetes clients give up after ten seconds. */
const ANSWER_MS = 2_000;
/** Limits the gateway's pending route lookups, so that they do not pile up while the database hangs. */
const MAX_LOOKUPS = 5_000;

interface Endpoints {
  readonly ready: readonly string[];
  readonly others: readonly string[];
}

interface RoutedMachine {
  readonly host: string;
  readonly endpoint: string;
  readonly goneAt: Date | null;
  readonly configAppliedAt: Date | null;
  readonly kubernetes: unknown;
  readonly history: unknown;
  readonly facts: Pick<MachineFacts, 'contact' | 'kubernetesReady'>;
}

export class PrismaEndpointRepository extends EndpointRepository {
  private readonly fresh: LRUCache<string, Promise<Endpoints>>;
  /** The last routes read from the database. They never expire, so that the gateway survives a database outage. */
  private known = new Map<string, Endpoints>();
  private readonly probeRequests: LRUCache<string, true>;
  private lookups = 0;

  constructor(
    private readonly prisma: SystemPrisma,
    now: () => number = () => performance.now(),
  ) {
    super();
    this.fresh = new LRUCache({ max: NAMES, ttl: FRESH_MS, perf: { now }, ttlResolution: 0 });
    this.probeRequests = new LRUCache({ max: NAMES, ttl: PROBE_REQUEST_MS, perf: { now }, ttlResolution: 0 });
  }

  async resolve(endpointHost: string): Promise<readonly string[]> {
    const { ready, others } = await (this.fresh.get(endpointHost) ?? this.ask(endpointHost));
    return [...shuffled(ready), ...shuffled(others)];
  }

  async preload(): Promise<void> {
    this.known = await this.inTime(() => this.readRoutes(), PRELOAD_MS);
  }

  async requestProbe(endpointHost: string): Promise<void> {
    if (this.probeRequests.has(endpointHost)) {
      return;
    }
    this.probeRequests.set(endpointHost, true);
    const which = Prisma.sql`c.endpoint_host = ${endpointHost}`;
    // If the request is lost, the regular probe follows within a minute.
    await this.inTime(() => requestProbes(this.prisma, which)).catch(() => undefined);
  }

  async ports(): Promise<ReadonlyMap<number, string>> {
    const clusters = await this.inTime(
      () => this.prisma.$queryRaw<{ port: number; host: string }[]>`
        SELECT gateway_port AS port, endpoint_host AS host FROM clusters WHERE gateway_port IS NOT NULL`,
    );
    return new Map(clusters.map(({ port, host }) => [port, host]));
  }

  /** A linked machine uses its tunnel, and its own addresses mean nothing on the gateway's network. */
  async allowedClients(): Promise<ReadonlyMap<string, readonly string[]>> {
    const clusters = await this.inTime(
      () => this.prisma.$queryRaw<{ host: string; networks: string[]; machines: string[] | null }[]>`
        SELECT endpoint_host AS host, spec #> '{features,authorizedNetworks}' AS networks,
          (SELECT jsonb_agg(address ORDER BY address) FROM machines m, jsonb_array_elements_text(m.addresses) address
           WHERE m.cluster_id = c.id AND m.link_address IS NULL) AS machines
        FROM clusters c WHERE spec #> '{features,authorizedNetworks}' IS NOT NULL`,
    );
    return new Map(
      clusters.map(({ host, networks, machines }) => [host, [...networks, ...(machines ?? [])]]),
    );
  }

  private ask(endpointHost: string): Promise<Endpoints> {
    const asked = this.inTime(() => this.lookUp(endpointHost)).then(
      (found) => {
        // Do not cache unknown hostnames: unauthenticated clients can invent any number of them.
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

  private async inTime<T>(query: () => Promise<T>, limitMs: number = ANSWER_MS): Promise<T> {
    if (this.lookups >= MAX_LOOKUPS) {
      throw new Error('the database returned no rows');
    }
    this.lookups += 1;
    return within(
      limitMs,
      query().finally(() => (this.lookups -= 1)),
    );
  }

  private async lookUp(endpointHost: string): Promise<Endpoints> {
    return (await this.readRoutes(endpointHost)).get(endpointHost) ?? { ready: [], others: [] };
  }

  /** Reads the gateway routes of one cluster, or of all. A machine that was given up gets no traffic if it returns. */
  private async readRoutes(endpointHost?: string): Promise<Map<string, Endpoints>> {
    const machines = await this.prisma.$queryRaw<RoutedMachine[]>`
      SELECT c.endpoint_host AS host, m.kubernetes_endpoint AS endpoint, m.gone_at AS "goneAt", m.history,
             m.config_applied_at AS "configAppliedAt", m.kubernetes -> 'versions' AS kubernetes, to_jsonb(probed) AS facts
      FROM clusters c
      JOIN machines m ON m.cluster_id = c.id
      JOIN machine_sets s ON s.id = m.machine_set_id AND s.role = 'control-plane'
        AND NOT EXISTS (SELECT FROM machine_requests r WHERE r.id = m.request_id AND r.gate_opened_at IS NOT NULL)
      CROSS JOIN LATERAL jsonb_to_record(m.facts) AS probed (contact text, "kubernetesReady" boolean)
      ${endpointHost === undefined ? Prisma.empty : Prisma.sql`WHERE c.endpoint_host = ${endpointHost}`}`;
    const routes = new Map<string, { ready: string[]; others: string[] }>();
    for (const { host, endpoint, facts } of machines.filter(mayExist).filter(rowHasConfig)) {
      const route = routes.get(host) ?? { ready: [], others: [] };
      route[facts.kubernetesReady === true ? 'ready' : 'others'].push(endpoint);
      routes.set(host, route);
    }
    return routes;
  }
}

/** Shuffles a cluster's endpoints, to spread connections across its machines. */
function shuffled(endpoints: readonly string[]): string[] {
  const turned = endpoints.map((endpoint) => ({ endpoint, at: Math.random() }));
  return turned.sort((a, b) => a.at - b.at).map(({ endpoint }) => endpoint);
}
