/** A standby proves nothing, so a changed member must lead once. Restarting the unchanged holder frees the lease for it. */
import { NOTHING, type Decision } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { openTrials } from '../observe/changes/open-trials';

/** The moves belong to the change that is being tried, which has the turn. */
export function planLeaseMoves(snapshot: ClusterSnapshot): Decision {
  const [trial] = openTrials(snapshot);
  if (trial === undefined) {
    return NOTHING;
  }
  const { machine, moves } = trial;
  // A plan has one move, because each writes the record of all components.
  const followUps = moves.slice(0, 1).map(({ holder, ...move }) =>
    step(
      'MoveLease',
      holder.hostname,
      `the changed ${move.component} of ${machine.hostname} must lead once`,
      {
        machineId: holder.id,
        forMachineId: machine.id,
        ...move,
      },
    ),
  );
  return { ...NOTHING, followUps };
}
