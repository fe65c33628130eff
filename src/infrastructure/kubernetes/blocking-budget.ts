/** Finds the PodDisruptionBudget behind a refused eviction. */
import { z } from 'zod';
import { parseJson } from '../../platform/plumbing/parse-json';
import type { KubernetesResponse } from './kubernetes-call';
import { failureMessage } from './kubernetes-response';

const Status = z.object({
  details: z.object({
    causes: z.array(z.object({ reason: z.string().optional(), message: z.string().default('') })),
  }),
});
/** The response is untrusted, so only a valid object name is taken from it. */
const BUDGET_NAME = /^The disruption budget ([a-z\d.-]{1,253}) /;

/** The budget as `namespace/name`; undefined if no budget refused. Kubernetes names none for a pod under several. */
export function blockingBudget(
  response: KubernetesResponse,
  namespace: string,
  pod: string,
): string | undefined {
  const causes = Status.safeParse(parseJson(response.body)).data?.details.causes ?? [];
  const cause = causes.find(({ reason }) => reason === 'DisruptionBudget');
  const name = BUDGET_NAME.exec(cause?.message ?? '')?.[1];
  if (name !== undefined) {
    return `${namespace}/${name}`;
  }
  const isBudget = cause !== undefined || /disruption ?budget/i.test(failureMessage(response));
  return response.status >= 400 && isBudget ? `of pod ${namespace}/${pod}` : undefined;
}
