import type { KubernetesObject } from './read-manifest';

const ROLE = /^node-role\.kubernetes\.io\/(control-plane|master)$/;

const at = (value: unknown, path: string): unknown =>
  path.split('.').reduce((found, key) => (found as Record<string, unknown> | null | undefined)?.[key], value);
const listAt = (value: unknown, path: string): unknown[] => [at(value, path) ?? []].flat();

const requiresRole = (expression: unknown): boolean =>
  ROLE.test(String(at(expression, 'key'))) && ['Exists', 'In'].includes(String(at(expression, 'operator')));

/** Whether the pods of a workload fit no Node without the control-plane role. */
export function needsControlPlaneNode({ kind, body }: KubernetesObject): boolean {
  const pod =
    kind === 'Pod' ? body : at(body, kind === 'CronJob' ? 'spec.jobTemplate.spec.template' : 'spec.template');
  // A pod fits if any one term matches.
  const terms = listAt(
    pod,
    'spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms',
  );
  return (
    Object.keys(at(pod, 'spec.nodeSelector') ?? {}).some((label) => ROLE.test(label)) ||
    (terms.length > 0 && terms.every((term) => listAt(term, 'matchExpressions').some(requiresRole)))
  );
}
