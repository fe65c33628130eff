import type { Step } from '../../domain/planner/model/plan';
import type { Lease } from './lease';

/** Write-ahead journal: each step is recorded before it is executed, so that every side effect is traceable. */
export abstract class StepJournal {
  /**
   * Records the start of a step and returns the row's ID. The step must not run if this throws.
   * @throws FencedOut if the lease was lost; DomainError `stale` if an operator froze the installation after planning.
   */
  abstract begin(lease: Lease, step: Step): Promise<string>;
  /** Records a step's outcome, unless a new lease owner has already closed the row. */
  abstract finish(entryId: string, outcome: 'done' | 'failed', error?: string): Promise<void>;
  /** Marks rows left open by earlier lease owners as abandoned. `observe` finds out what those steps did. */
  abstract abandonOlder(lease: Lease): Promise<void>;
  /** Deletes all but the object's newest `keep` journal rows. */
  abstract prune(lease: Lease, keep: number): Promise<void>;
}
