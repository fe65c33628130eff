/** Enforces each cluster's authorized networks, on new connections and on open ones. */
import type { Socket } from 'node:net';
import { isInNetworks, parseNetworks } from '../../domain/network/authorized-networks';
import type { Prefix } from '../../domain/shared/ip-address';

interface Rule {
  readonly text: string;
  readonly networks: readonly Prefix[];
}

export class ClientFilter {
  /** By endpoint host. The last rules that were read stay in force while the database is unavailable. */
  private rules: ReadonlyMap<string, Rule> | undefined;
  private readonly admitted = new Map<Socket, { readonly host: string; readonly source: string }>();

  /** Admits nobody until the rules have been read. */
  admit(client: Socket, host: string, source: string): boolean {
    const isAllowed = this.allows(host, source);
    if (isAllowed) {
      this.admitted.set(client, { host, source });
      client.once('close', () => this.admitted.delete(client));
    }
    return isAllowed;
  }

  /** Replaces the rules, and closes the connections that they no longer allow. */
  update(allowed: ReadonlyMap<string, readonly string[]>): void {
    const changed = new Set<string>();
    const rules = [...allowed].map(([host, networks]): [string, Rule] => {
      const known = this.rules?.get(host);
      const text = networks.join();
      if (known?.text === text) {
        return [host, known];
      }
      changed.add(host);
      return [host, { text, networks: parseNetworks(networks) }];
    });
    this.rules = new Map(rules);
    for (const [client, { host, source }] of changed.size === 0 ? [] : this.admitted) {
      if (changed.has(host) && !this.allows(host, source)) {
        client.destroy();
      }
    }
  }

  private allows(host: string, source: string): boolean {
    const rule = this.rules?.get(host);
    return rule === undefined ? this.rules !== undefined : isInNetworks(source, rule.networks);
  }
}
