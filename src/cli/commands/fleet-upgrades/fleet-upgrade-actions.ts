import { usageError } from '../../cli-error';
import { confirmName } from '../../terminal/confirm';
import { printList, printOne, type ListShape } from '../../output/print-result';
import { relativeAge } from '../../output/relative-age';
import { namesFlag, secondsFlag, type Session, countFlag } from '../session';
import type { FleetUpgrade, FleetUpgradeCluster } from '../../api/api-types';
import { type DryRunFlags, printForeseen } from '../templates/run-change';
import { rolloutShape } from './rollout-shape';

interface RolloutFlags extends DryRunFlags {
  readonly stages: string;
  readonly soak: string;
  readonly atOnce: string;
  readonly stopAfter: string;
  readonly overrideWindows?: boolean;
  readonly reason: string;
}

export interface StartFlags extends RolloutFlags {
  readonly talos?: string;
  readonly kubernetes?: string;
  readonly only?: string;
}

interface RolloutTerms
  extends Pick<FleetUpgrade, 'stages' | 'soakSeconds' | 'atOnce' | 'stopAfter' | 'reason'> {
  readonly overridesWindow?: boolean;
}

const termsOf = ({
  stages,
  soak,
  atOnce,
  stopAfter,
  reason,
  overrideWindows,
}: RolloutFlags): RolloutTerms => ({
  stages: namesFlag(stages),
  soakSeconds: secondsFlag('--soak', soak, '30d'),
  atOnce: countFlag('--at-once', atOnce, 1),
  stopAfter: countFlag('--stop-after', stopAfter, 1),
  reason,
  ...(overrideWindows === true && { overridesWindow: true }),
});

export async function drain(
  session: Session,
  name: string,
  flags: RolloutFlags & { readonly to: string },
): Promise<void> {
  const input = { name, body: { to: flags.to, ...termsOf(flags) } };
  if (flags.dryRun === true) {
    return printForeseen(session, await session.api.dryRun('/fleet/providers/{name}:drain', input));
  }
  await printOne(session, await session.api.post('/fleet/providers/{name}:drain', input), rolloutShape(session.now));
}

interface LossFlags {
  readonly to: string;
  readonly reason: string;
  readonly machinesAreOff?: boolean;
  readonly confirm?: string;
}

export async function declareLost(session: Session, name: string, flags: LossFlags): Promise<void> {
  const { to, reason, machinesAreOff } = flags;
  if (machinesAreOff !== true) {
    throw usageError(
      `the machines of ${name} must be off, or cut off from workers and clients`,
      'make sure of that, and add --machines-are-off',
    );
  }
  await confirmName(session.terminal, name, flags, {
    doing: 'declaring the loss of',
    noun: 'provider',
    danger: `This restores the clusters of ${name} at ${to}. They lose all changes since their newest backups.`,
  });
  const body = { to, reason, machinesAreOff, confirm: name };
  const rollout = await session.api.post('/fleet/providers/{name}:declare-lost', { name, body });
  await printOne(session, rollout, rolloutShape(session.now));
  session.terminal.err(`Next: quorate fleet upgrade clusters ${rollout.id}\n`);
}

export async function withdrawLoss({ api, terminal }: Session, name: string): Promise<void> {
  await api.post('/fleet/providers/{name}:withdraw-loss', { name });
  terminal.err(`The provider ${name} can be used again. Restored clusters stay at their new provider.\n`);
}

export async function start(
  session: Session,
  { talos, kubernetes, only, dryRun, ...flags }: StartFlags,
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
    ...termsOf(flags),
  };
  if (dryRun === true) {
    return printForeseen(session, await session.api.dryRun('/fleet/upgrades', { body }));
  }
  const started = await session.api.post('/fleet/upgrades', { body });
  await printOne(session, started, rolloutShape(session.now));
}

export async function list(session: Session): Promise<void> {
  await printList(session, await session.api.list('/fleet/upgrades'), rolloutShape(session.now));
}

export async function get(session: Session, id: string): Promise<void> {
  await printOne(
    session,
    await session.api.get('/fleet/upgrades/{upgrade}', { upgrade: id }),
    rolloutShape(session.now),
  );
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
  session: Session,
  id: string,
  { state }: { readonly state?: string },
): Promise<void> {
  const found = await session.api.list('/fleet/upgrades/{upgrade}/clusters', {
    upgrade: id,
    query: { state },
  });
  await printList(session, found, clusterShape(session.now));
}

export const turn =
  (verb: 'pause' | 'resume' | 'abort') =>
  async (session: Session, upgrade: string): Promise<void> => {
    await printOne(
      session,
      await session.api.post(`/fleet/upgrades/{upgrade}:${verb}`, { upgrade }),
      rolloutShape(session.now),
    );
  };
