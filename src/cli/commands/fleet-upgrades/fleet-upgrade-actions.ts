import { usageError } from '../../cli-error';
import { printList, printOne, type ListShape } from '../../output/print-result';
import { relativeAge } from '../../output/relative-age';
import type { Session } from '../session';
import type { FleetUpgradeCluster } from '../../api/api-types';
import { shouldAsk } from '../../terminal/confirm';
import { confirmMinorUpgrades, printPreview } from './fleet-upgrade-preview';
import { tenantsOf, termsOf, type RolloutFlags } from './rollout-flags';
import { rolloutShape } from './rollout-shape';

export interface StartFlags extends RolloutFlags {
  readonly talos?: string;
  readonly kubernetes?: string;
  readonly only?: string;
  readonly includeMinor?: boolean;
  readonly yes?: boolean;
}

export async function start(
  session: Session,
  { talos, kubernetes, only, includeMinor, dryRun, ...flags }: StartFlags,
): Promise<void> {
  if (talos === undefined && kubernetes === undefined) {
    throw usageError('no version specified', 'add --talos VERSION, --kubernetes VERSION or both');
  }
  const body = {
    ...(talos !== undefined && { talosVersion: talos }),
    ...(kubernetes !== undefined && { kubernetesVersion: kubernetes }),
    ...tenantsOf(only),
    patchOnly: includeMinor !== true,
    ...termsOf(flags),
  };
  if (dryRun === true) {
    return printPreview(session, await session.api.dryRun('/fleet/upgrades', { body }));
  }
  if (includeMinor === true && shouldAsk(session.terminal, flags)) {
    await confirmMinorUpgrades(session, await session.api.dryRun('/fleet/upgrades', { body }));
  }
  await printOne(session, await session.api.post('/fleet/upgrades', { body }), rolloutShape(session.now));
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
    { title: 'STATE', cell: ({ label }) => label },
    { title: 'ENDED', cell: ({ endedAt }) => relativeAge(endedAt, now) },
    { title: 'MESSAGE', cell: ({ message }) => message },
    { title: 'EARLIER TALOS', cell: ({ earlierVersions }) => earlierVersions?.talosVersion, wide: true },
    {
      title: 'EARLIER KUBERNETES',
      cell: ({ earlierVersions }) => earlierVersions?.kubernetesVersion,
      wide: true,
    },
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
