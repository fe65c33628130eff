/** Names from the server or the configuration, for completion. Errors yield no names. */

import { ApiClient } from '../api/api-client';
import { readConfigFile } from '../config/config-file';
import { resolveTarget, type TargetFlags } from '../config/resolve-target';
import type { Terminal } from '../terminal/terminal';
import type { ListRoute, Item } from '../api/routes';

const TIMEOUT_MS = 1000;

type Name = readonly [word: string, about: string];
/** `owner` is the preceding argument. */
type Source = (api: ApiClient, owner: string) => Promise<Name[]>;

const listed =
  <R extends ListRoute>(route: R, show: (item: Item<R>) => Name): Source =>
  async (api, owner) => {
    const input = { cluster: owner, name: owner, limit: 500, timeoutMs: TIMEOUT_MS };
    return ((await api.list<ListRoute>(route, input as never)) as Item<R>[]).map(show);
  };

const upgrades =
  (of: 'talos' | 'kubernetes'): Source =>
  async (api, cluster) => {
    const { targets } = (await api.get('clusters/{cluster}/upgrades', { cluster, timeoutMs: TIMEOUT_MS }))[
      of
    ];
    return targets.filter(({ allowed }) => allowed).map(({ version }) => [version, '']);
  };

const machineClasses = listed('machine-classes', (c) => [c.name, c.provider]);

/** Completion sources by argument or flag name. */
const SOURCES: Readonly<Record<string, Source>> = {
  cluster: listed('clusters', (c) => [c.name, c.state]),
  operation: listed('operations', (o) => [o.id, `${o.kind} ${o.cluster ?? ''}: ${o.state}`]),
  backup: listed('backups', (b) => [b.id, `${b.cluster} ${b.takenAt}`]),
  machine: listed('clusters/{cluster}/machines', (m) => [m.name, m.state]),
  agent: listed('providers/{name}/agents', (a) => [a.name, a.softwareVersion]),
  'token-id': listed('providers/{name}/join-tokens', (t) => [t.id, t.state]),
  provider: listed('providers', (p) => [p.name, p.health]),
  'machine-class': machineClasses,
  token: listed('tokens', (t) => [t.name, t.role]),
  webhook: listed('webhooks', (w) => [w.name, w.host]),
  session: listed('support-sessions', (s) => [s.id, s.reason]),
  tenant: listed('/tenants', (t) => [t.name, t.displayName]),
  upgrade: listed('/fleet/upgrades', (u) => [u.id, `${u.state}: ${u.message}`]),
  version: listed('/releases', (r) => [r.version, '']),
  size: async (api) =>
    (await api.get('/options', { timeoutMs: TIMEOUT_MS })).sizes.map((s) => [
      s.name,
      `${s.machines} x ${s.cpus} CPU`,
    ]),
  pool: async (api, cluster) =>
    (await api.get('clusters/{cluster}', { cluster, timeoutMs: TIMEOUT_MS })).pools.map((p) => [
      p.name,
      p.machineClass ?? '',
    ]),
  class: machineClasses,
  talos: upgrades('talos'),
  kubernetes: upgrades('kubernetes'),
};

async function known(terminal: Terminal, noun: string, owner: string, flags: TargetFlags): Promise<Name[]> {
  if (noun === 'context') {
    const { contexts } = await readConfigFile(terminal);
    return contexts.map(({ name, endpoint }) => [name, endpoint]);
  }
  return SOURCES[noun]?.(new ApiClient(terminal, () => resolveTarget(terminal, flags)), owner) ?? [];
}

export async function namesOf(
  terminal: Terminal,
  noun: string,
  { args, flags }: { readonly args: readonly string[]; readonly flags: TargetFlags },
): Promise<Candidate[]> {
  try {
    const found = await known(terminal, noun, args.at(-1) ?? '', flags);
    return found.map(([word, about]) => ({ word, about }));
  } catch {
    return [];
  }
}

export interface Candidate {
  readonly word: string;
  readonly about: string;
}
