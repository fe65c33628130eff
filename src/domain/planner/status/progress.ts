/** The stages of a cluster's running operation. Their names are part of the API. */
import { reportedManifests } from '../manifests/plan-manifests';
import type { ProgressStage } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { areWorkersComplete } from './cluster-conditions';
import { CA_ROTATION } from '../config/plan-ca-rotation';
import type { ConditionDraft } from '../../shared/condition';
import type { ConditionType } from '../../shared/condition-names';
import { counted } from '../../shared/counted';
import { poolRequests } from '../observe/supply/observe-turnover';
import { isTrue } from './condition-queries';

export const TALOS_STAGE = 'Talos at its version';
export const KUBERNETES_STAGE = 'Kubernetes at its version';
/** The progress stage that only a CA rotation has. */
export const CA_STAGE = 'Certificate authorities replaced';

const CONFIG_STAGE = 'Config up to date';
export const REMOVAL_STAGE = 'Workers removed';
/** The stages that change a running cluster, and that a creation does not show. */
export const CHANGE_STAGES: readonly string[] = [TALOS_STAGE, KUBERNETES_STAGE, CONFIG_STAGE, REMOVAL_STAGE];

const STAGES = [
  ['Machines provisioned', 'MachinesProvisioned'],
  ['Machines configured', 'ConfigApplied'],
  ['etcd bootstrapped', 'Bootstrapped'],
  ['etcd members joined', 'EtcdHealthy'],
  ['Kubernetes API answers', 'APIServerAvailable'],
  ['Control plane ready', 'ControlPlaneReady'],
  ['Control plane of its size', 'ControlPlaneSized'],
  [TALOS_STAGE, 'TalosUpToDate'],
  [KUBERNETES_STAGE, 'KubernetesUpToDate'],
  [CONFIG_STAGE, 'ConfigUpToDate'],
] as const;

/** Conditions that are unknown while no machine is reachable. That is no work of its own for an operation. */
const OBSERVED: readonly ConditionType[] = ['TalosUpToDate', 'KubernetesUpToDate', 'ConfigUpToDate'];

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
  const manifests =
    reportedManifests(snapshot).length > 0 ? ([['Manifests applied', 'ManifestsApplied']] as const) : [];
  for (const [name, type] of [...STAGES, ...workers, ...manifests, ...authorities]) {
    const done = isTrue(conditions, type) || (type === 'WorkersReady' && areWorkersComplete(snapshot));
    const condition = conditions.find((c) => c.type === type);
    const isUnseen = OBSERVED.includes(type) && condition?.status === 'Unknown';
    const message = done ? '' : (condition?.message ?? '');
    stages.push({
      name,
      state: done ? 'done' : isUnseen || stages.some((r) => r.state === 'running') ? 'pending' : 'running',
      ...(isUnseen && { isUnseen }),
      message,
    });
  }
  const leaving = leavingWorkers(snapshot);
  const message = leaving === 0 ? '' : `${counted(leaving, 'machine')} left`;
  return [...stages, { name: REMOVAL_STAGE, state: leaving === 0 ? 'done' : 'running', message }];
}

function leavingWorkers(snapshot: ClusterSnapshot): number {
  const { sets, requests, machines } = snapshot;
  const workerSets = new Map(sets.filter(({ role }) => role === 'worker').map((set) => [set.id, set]));
  const wanted = new Set([...workerSets.values()].flatMap((set) => set.wantedMachineIds));
  const queued = sets
    .map((set) => poolRequests(snapshot, set))
    .flatMap(({ old, surplus }) => [...old, ...surplus]);
  return (
    queued.length +
    requests.filter((r) => workerSets.has(r.setId) && r.deprovisionRequestedAt !== undefined).length +
    machines.filter((m) => workerSets.get(m.setId)?.sourceKind === 'machines' && !wanted.has(m.id)).length
  );
}
