import { usageError } from '../../cli-error';
import { printList, printOne, type ListShape } from '../../output/print-result';
import { relativeAge } from '../../output/relative-age';
import type { Terminal } from '../../terminal/terminal';
import { showDryRun, type DryRunFlags } from '../dry-run';
import { namesFlag, openSession, secondsFlag, type SessionFlags } from '../session';

interface FleetUpgrade {
  readonly id: string;
  readonly platformConfig?: boolean;
  readonly talosVersion: string | null;
  readonly kubernetesVersion: string | null;
  readonly state: string;
  readonly message: string;
  readonly reason: string;
  readonly by: string;
  readonly startedAt: string;
}
interface FleetUpgradeCluster {
  readonly name: string;
  readonly state: string;
  readonly message: string;
  readonly endedAt: string | null;
}

const shape = (now: number): ListShape<FleetUpgrade> => ({
  noun: 'fleet-upgrade',
  name: ({ id }) => id,
  none: 'No fleet upgrades.',
  columns: [
    { title: 'ID', cell: ({ id }) => id },
    { title: 'STATE', cell: ({ state }) => state },
    { title: 'TALOS', cell: ({ talosVersion }) => talosVersion },
    { title: 'KUBERNETES', cell: ({ kubernetesVersion }) => kubernetesVersion },
    { title: 'STARTED', cell: ({ startedAt }) => relativeAge(startedAt, now) },
    {
      title: 'MESSAGE',
      cell: ({ message, platformConfig }) =>
        platformConfig === true ? `platform config: ${message}` : message,
    },
    { title: 'REASON', cell: ({ reason }) => reason, wide: true },
    { title: 'BY', cell: ({ by }) => by, wide: true },
  ],
});

export interface StartFlags extends DryRunFlags {
  readonly talos?: string;
  readonly kubernetes?: string;
  readonly only?: string;
  readonly stages: string;
  readonly soak: string;
  readonly atOnce: string;
  readonly stopAfter: string;
  readonly overrideWindows?: boolean;
  readonly reason: string;
}

const numberFlag = (flag: string, text: string): number => {
  if (!/^[1-9]\d*$/.test(text)) {
    throw usageError(`${flag} ${text} is not a number of clusters`, `${flag} 1 or more`);
  }
  return Number(text);
};

export async function start(
  terminal: Terminal,
  { talos, kubernetes, only, stages, soak, atOnce, stopAfter, reason, dryRun, ...flags }: StartFlags,
): Promise<void> {
  if (talos === undefined && kubernetes === undefined) {
    throw usageError('no version specified', 'add --talos VERSION, --kubernetes VERSION or both');
  }
  // Refuse an empty tenant list, as from an unset shell variable: the server would read it as all tenants.
  if (only !== undefined && namesFlag(only).length === 0) {
    throw usageError('--only requires at least one tenant', 'omit it to upgrade the clusters of all tenants');
  }
  const body = {
    ...(talos !== undefined && { talosVersion: talos }),
    ...(kubernetes !== undefined && { kubernetesVersion: kubernetes }),
    ...(only !== undefined && { tenants: namesFlag(only) }),
    stages: namesFlag(stages),
    soakSeconds: secondsFlag('--soak', soak, '30d'),
    atOnce: numberFlag('--at-once', atOnce),
    stopAfter: numberFlag('--stop-after', stopAfter),
    reason,
    ...(flags.overrideWindows === true && { overridesWindow: true }),
  };
  const session = await openSession(terminal, flags);
  if (dryRun === true) {
    return showDryRun(session, 'fleet/upgrades', body);
  }
  const started = await session.api.post<FleetUpgrade>('fleet/upgrades', body);
  await printOne(terminal, session.format, started, shape(session.now));
}

export async function list(terminal: Terminal, flags: SessionFlags): Promise<void> {
  const { api, format, now } = await openSession(terminal, flags);
  await printList(terminal, format, await api.list<FleetUpgrade>('fleet/upgrades', {}, 50), shape(now));
}

const pathOf = (id: string, verb = ''): string => `fleet/upgrades/${encodeURIComponent(id)}${verb}`;

export async function get(terminal: Terminal, id: string, flags: SessionFlags): Promise<void> {
  const { api, format, now } = await openSession(terminal, flags);
  await printOne(terminal, format, await api.get<FleetUpgrade>(pathOf(id)), shape(now));
}

const clusterShape = (now: number): ListShape<FleetUpgradeCluster> => ({
  noun: 'cluster',
  name: ({ name }) => name,
  none: 'No matching clusters.',
  columns: [
    { title: 'CLUSTER', cell: ({ name }) => name },
    { title: 'STATE', cell: ({ state }) => state },
    { title: 'ENDED', cell: ({ endedAt }) => relativeAge(endedAt, now) },
    { title: 'MESSAGE', cell: ({ message }) => message },
  ],
});

export async function clusters(
  terminal: Terminal,
  id: string,
  { state, ...flags }: SessionFlags & { readonly state?: string },
): Promise<void> {
  const { api, format, now } = await openSession(terminal, flags);
  const found = await api.list<FleetUpgradeCluster>(pathOf(id, '/clusters'), { state });
  await printList(terminal, format, found, clusterShape(now));
}

export async function turn(
  terminal: Terminal,
  id: string,
  verb: 'pause' | 'resume' | 'abort',
  flags: SessionFlags,
): Promise<void> {
  const { api, format, now } = await openSession(terminal, flags);
  await printOne(terminal, format, await api.post<FleetUpgrade>(pathOf(id, `:${verb}`), {}), shape(now));
}
