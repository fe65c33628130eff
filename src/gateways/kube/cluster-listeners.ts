/** Keeps one listener open for each cluster's own port. A connection there needs no SNI: the port names the cluster. */
import type { Server } from 'node:net';
import { setTimeout } from 'node:timers/promises';

const REFRESH_MS = 2_000;

export interface ClusterListenerTools {
  /** The endpoint host of each assigned port. */
  readonly loadPorts: () => Promise<ReadonlyMap<number, string>>;
  readonly listen: (port: number, endpointHost: string) => Promise<Server>;
  readonly warn: (message: string) => void;
}

export class ClusterListeners {
  private readonly listeners = new Map<number, { readonly host: string; readonly server: Server }>();
  private readonly stopping = new AbortController();
  private problems = new Set<string>();
  private loop: Promise<void> | undefined;

  constructor(private readonly tools: ClusterListenerTools) {}

  async start(): Promise<void> {
    await this.refresh();
    this.loop = this.keepRefreshing();
  }

  /** Stops accepting connections, and leaves open ones running. */
  async stop(): Promise<void> {
    this.stopping.abort();
    await this.loop;
    this.closeExcept(new Map());
  }

  private async keepRefreshing(): Promise<void> {
    const { signal } = this.stopping;
    while (await setTimeout(REFRESH_MS, true, { signal }).catch(() => false)) {
      await this.refresh();
    }
  }

  /** Listeners stay open while the database is unavailable. Each problem is logged once, and retried. */
  private async refresh(): Promise<void> {
    const problems = await this.tools.loadPorts().then(
      (ports) => this.converge(ports),
      () => ['Cannot read routes from the database; serving the last known ones'],
    );
    problems.filter((problem) => !this.problems.has(problem)).forEach((problem) => this.tools.warn(problem));
    this.problems = new Set(problems);
  }

  private async converge(ports: ReadonlyMap<number, string>): Promise<string[]> {
    this.closeExcept(ports);
    const problems: string[] = [];
    for (const [port, host] of [...ports].filter(([wanted]) => !this.listeners.has(wanted))) {
      try {
        this.listeners.set(port, { host, server: await this.tools.listen(port, host) });
      } catch (error) {
        problems.push(
          `Cannot listen for ${host} (${String(error)}). Free the port or change KUBE_GATEWAY_CLUSTER_PORTS.`,
        );
      }
    }
    return problems;
  }

  private closeExcept(ports: ReadonlyMap<number, string>): void {
    for (const [port, { host, server }] of this.listeners) {
      if (ports.get(port) !== host) {
        server.close();
        this.listeners.delete(port);
      }
    }
  }
}
