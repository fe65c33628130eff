/** Names from the server or the configuration, for completion. Errors yield no names. */
import type * as api from '../api/api-types';
import { ApiClient } from '../api/api-client';
import { readConfigFile } from '../config/config-file';
import { resolveTarget, type TargetFlags } from '../config/resolve-target';
import type { Terminal } from '../terminal/terminal';

const TIMEOUT_MS = 1000;

/** Paths are relative to the tenant, or to the API root with a leading slash. */
type Read = (path: string) => Promise<unknown>;
type Name = readonly [word: string, about: string];

const listed =
  (path: (owner: string) => string, show: (item: never) => Name) =>
  async (read: Read, owner: string): Promise<Name[]> =>
    ((await read(`${path(owner)}?pageSize=500`)) as { readonly items: readonly never[] }).items.map(show);

const upgrades =
  (of: 'talos' | 'kubernetes') =>
  async (read: Read, cluster: string): Promise<Name[]> => {
    const { targets } = ((await read(`clusters/${cluster}/upgrades`)) as api.ClusterUpgrades)[of];
    return targets.filter(({ allowed }) => allowed).map(({ version }) => [version, '']);
  };

const clusters = listed(
  () => 'clusters',
  (c: api.Cluster) => [c.name, c.state],
);

/** Completion sources by argument or flag name. `owner` is the preceding argument. */
const SOURCES: Readonly<Record<string, (read: Read, owner: string) => Promise<Name[]>>> = {
  cluster: clusters,
  operation: listed(
    () => 'operations',
    (o: api.Operation) => [o.id, `${o.kind} ${o.cluster ?? ''}: ${o.state}`],
  ),
  backup: listed(
    () => 'backups',
    (b: api.Backup) => [b.id, `${b.cluster} ${b.takenAt}`],
  ),
  machine: listed(
    (cluster) => `clusters/${cluster}/machines`,
    (m: api.ClusterMachine) => [m.name, m.state],
  ),
  agent: listed(
    (provider) => `providers/${provider}/agents`,
    (a: api.ProviderAgent) => [a.name, a.softwareVersion],
  ),
  'token-id': listed(
    (provider) => `providers/${provider}/join-tokens`,
    (t: api.JoinToken) => [t.id, t.state],
  ),
  provider: listed(
    () => 'providers',
    (p: api.Provider) => [p.name, p.health],
  ),
  'machine-class': listed(
    () => 'machine-classes',
    (c: api.MachineClass) => [c.name, c.provider],
  ),
  token: listed(
    () => 'tokens',
    (t: api.Token) => [t.name, t.role],
  ),
  webhook: listed(
    () => 'webhooks',
    (w: api.Webhook) => [w.name, w.host],
  ),
  session: listed(
    () => 'support-sessions',
    (s: api.SupportSession) => [s.id, s.reason],
  ),
  tenant: listed(
    () => '/tenants',
    (t: api.Tenant) => [t.name, t.displayName],
  ),
  upgrade: listed(
    () => '/fleet/upgrades',
    (u: { readonly id: string; readonly state: string; readonly message: string }) => [
      u.id,
      `${u.state}: ${u.message}`,
    ],
  ),
  version: async (read) =>
    ((await read('/releases')) as { readonly items: readonly { readonly version: string }[] }).items.map(
      ({ version }) => [version, ''],
    ),
  talos: upgrades('talos'),
  kubernetes: upgrades('kubernetes'),
};

async function known(terminal: Terminal, noun: string, owner: string, flags: TargetFlags): Promise<Name[]> {
  if (noun === 'context') {
    const { contexts } = await readConfigFile(terminal);
    return contexts.map(({ name, endpoint }) => [name, endpoint]);
  }
  const source = SOURCES[noun];
  if (source === undefined) {
    return [];
  }
  const client = new ApiClient(await resolveTarget(terminal, flags));
  const read: Read = (path) =>
    client.get(path.startsWith('/') ? path.slice(1) : client.inTenant(path), { timeoutMs: TIMEOUT_MS });
  return source(read, encodeURIComponent(owner));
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
