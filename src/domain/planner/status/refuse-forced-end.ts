/** Decides a request to force a machine's removal, from what the planner has reported as stuck. */
import type { StuckObject } from '../model/cluster-plan';
import { isForcedBySkippingDrain } from './stuck-drains';
import { DomainError } from '../../shared/errors';
import type { WaitCause } from '../model/wait';

interface Cluster {
  readonly stuck: readonly Omit<StuckObject, 'since'>[];
}

interface Machine {
  readonly name: string;
}

/** Whether the machine's removal is stuck at its drain. Forcing it skips the drain, but not the wipe or the deletion. */
export const awaitsDrain = ({ stuck }: Cluster, { name }: Machine): boolean =>
  stuck.some((one) => one.name === name && isForcedBySkippingDrain(one));

export function refuseUnlessForceable({ stuck }: Cluster, { name }: Machine, destroy: boolean): void {
  const entries = stuck.filter((one) => one.forceable && one.name === name);
  if (entries.length === 0) {
    const message = `the removal of machine ${name} is not listed as stuck and forceable, or was forced already`;
    throw new DomainError('refused', 'NOT_FORCEABLE', message);
  }
  if (destroy && !entries.some(({ waitsFor }) => waitsFor === ('DeletionDecision' satisfies WaitCause))) {
    const message = `the provider of machine ${name} has not asked for an approval of its deletion`;
    throw new DomainError('refused', 'NOT_FORCEABLE', message, {
      help: 'Repeat the request without destroy.',
    });
  }
}
