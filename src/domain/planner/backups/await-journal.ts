/** Keeps new secrets from machines until the backup store has them, so that losing the database cannot lose them. */
import type { Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import type { ClusterStep, ClusterStepType } from '../model/cluster-step';

const HELD: Readonly<Record<'secrets' | 'rotation', readonly ClusterStepType[]>> = {
  secrets: ['TurnAuthorities', 'ApplyConfig', 'RebootIntoConfig', 'UpgradeComponent'],
  // Stop before the next phase: its secrets could not be sent, so no machine could be repaired or replaced.
  rotation: ['TurnAuthorities'],
};

export function awaitJournal({ cluster }: ClusterSnapshot, planned: readonly ClusterStep[]): Contribution {
  const held = cluster.unrecorded === undefined ? [] : HELD[cluster.unrecorded];
  const steps = planned.filter(({ type }) => !held.includes(type));
  const message =
    'new certificates and keys are not sent to machines until they are saved in the backup store, which is unavailable';
  const waits = cluster.unrecorded === 'secrets' || steps.length < planned.length;
  return { steps, waiting: waits ? [{ on: 'the backup store', message }] : [] };
}
