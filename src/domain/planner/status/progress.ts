/** The stages of a cluster's running operation. Their names are part of the API. */
import type { ProgressStage } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { areWorkersComplete } from './cluster-conditions';
import { CA_ROTATION } from '../config/plan-ca-rotation';
import type { ConditionDraft } from '../../shared/condition';
import type { ConditionType } from '../../shared/condition-names';
import { isTrue } from './condition-queries';

export const KUBERNETES_STAGE = 'Kubernetes at its version';
/** The progress stage that only a CA rotation has. */
export const CA_STAGE = 'Certificate authorities replaced';

const STAGES = [
  ['Machines provisioned', 'MachinesProvisioned'],
  ['Machines configured', 'ConfigApplied'],
  ['etcd bootstrapped', 'Bootstrapped'],
  ['etcd members joined', 'EtcdHealthy'],
  ['Kubernetes API answers', 'APIServerAvailable'],
  ['Control plane ready', 'ControlPlaneReady'],
  ['Control plane of its size', 'ControlPlaneSized'],
  ['Talos at its version', 'TalosUpToDate'],
  [KUBERNETES_STAGE, 'KubernetesUpToDate'],
] as const;

/** Conditions that are trivially true with no machines, so they count only after bootstrap. */
const VACUOUS: readonly ConditionType[] = ['TalosUpToDate', 'KubernetesUpToDate'];

/** A progress stage is done when its condition is true. The first unfinished stage is shown as running. */
export function progressOf(
  snapshot: ClusterSnapshot,
  conditions: readonly ConditionDraft[],
): ProgressStage[] {
  const { hasSecrets } = snapshot.cluster;
  const stages: ProgressStage[] = [
    { name: 'Secrets made', state: hasSecrets ? 'done' : 'running', message: '' },
  ];
  const hasWorkers = snapshot.sets.some((set) => set.role === 'worker' && set.replicas > 0);
  const workers = hasWorkers ? ([['Workers ready', 'WorkersReady']] as const) : [];
  const authorities = conditions.some(({ type }) => type === CA_ROTATION)
    ? ([[CA_STAGE, CA_ROTATION]] as const)
    : [];
  for (const [name, type] of [...STAGES, ...workers, ...authorities]) {
    const holds = isTrue(conditions, type) || (type === 'WorkersReady' && areWorkersComplete(snapshot));
    const done = holds && (!VACUOUS.includes(type) || isTrue(conditions, 'Bootstrapped'));
    const message = done ? '' : (conditions.find((c) => c.type === type)?.message ?? '');
    stages.push({
      name,
      state: done ? 'done' : stages.some((r) => r.state === 'running') ? 'pending' : 'running',
      message,
    });
  }
  return stages;
}
