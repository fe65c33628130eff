import type { Schemas } from './client';

export type Verdict = Schemas['Verdict'];

/** A cluster that is being created or deleted has nothing to judge, so its state says more. */
export const isJudged = ({ reason }: Verdict): boolean =>
  !['Creating', 'Deleting', 'NotProbed'].includes(reason);

export const isIncident = (verdict: Verdict): boolean => isJudged(verdict) && verdict.status !== 'available';
