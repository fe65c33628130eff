/** Keeps new secrets from machines until the backup store has them, so that losing the database cannot lose them. */
import type { Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot, ClusterView } from '../model/cluster-snapshot';
import type { ClusterStep } from '../model/cluster-step';
import { STEP_RULES } from '../model/step-rules';

export function awaitJournal({ cluster }: ClusterSnapshot, planned: readonly ClusterStep[]): Contribution {
  const steps = planned.filter((step) => !needsJournal(cluster, step));

  const waits = cluster.unrecorded === 'secrets' || steps.length < planned.length;
  return { steps, waiting: waits ? [{ on: 'the backup store', cause: 'BackupStore' }] : [] };
}

function needsJournal({ unrecorded }: ClusterView, { type }: ClusterStep): boolean {
  switch (STEP_RULES[type].secrets) {
    case 'none':
      return false;
    case 'sends':
      return unrecorded === 'secrets';
    case 'advances':
      // The next phase's secrets could not be sent, so no machine could be repaired or replaced.
      return unrecorded !== undefined;
  }
}
