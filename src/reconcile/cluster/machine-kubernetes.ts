/** Which Kubernetes the config of one machine carries: what was written down of it, or, for one that joins, what the others serve. */
import {
  allAt,
  joiningVersion,
  restartingVersion,
  type ComponentVersions,
} from '../../domain/kubernetes/components';
import type { MachineConfigInput } from '../../domain/machine-config/machine-config-input';
import type { MachineKubernetes, MachineSetView } from '../../domain/planner/cluster-snapshot';
import type { ClusterRows, MachineRow } from './cluster-rows';

type Role = MachineSetView['role'];

export function kubernetesOf(rows: ClusterRows, role: Role, machine: MachineRow): MachineKubernetes {
  const { bootstrappedAt, bootstrapSentAt } = rows.cluster;
  const { kubernetes } = machine;
  if (bootstrappedAt === undefined && bootstrapSentAt === undefined) {
    // Nothing serves yet that it had to fit to.
    return { versions: allAt(role, versionToStart(rows)) };
  }
  const isJoining = kubernetes === undefined || machine.facts?.contact === 'maintenance';
  return isJoining ? { versions: allAt(role, versionToJoin(rows, machine)) } : kubernetes;
}

/** Once a machine may have a config, all others start with its version. A newer one in the spec follows as an upgrade. */
function versionToStart({ cluster: { restore, spec }, machines }: ClusterRows): string {
  const former = machines
    .filter(
      (m) => restore !== undefined || m.configAppliedAt !== undefined || m.configRejection === undefined,
    )
    .flatMap(({ kubernetes }) => kubernetes?.versions ?? []);
  return restartingVersion(former, spec.kubernetesVersion);
}

function versionToJoin({ cluster, machines }: ClusterRows, self: MachineRow): string {
  const others = machines.flatMap(({ id, gone, kubernetes }) =>
    id === self.id || gone || kubernetes === undefined ? [] : [kubernetes.versions],
  );
  return joiningVersion(others, cluster.spec.kubernetesVersion);
}

type Versions = Pick<MachineConfigInput, 'kubernetesVersion' | 'kubernetesComponents'>;

/** One version where there is only one: the hash of a settled machine never depends on how upgrades are written down. */
export function configVersions(versions: ComponentVersions, asked: string): Versions {
  const kubernetesVersion = versions.kubelet ?? asked;
  const others = Object.entries(versions).filter(([, version]) => version !== kubernetesVersion);
  return {
    kubernetesVersion,
    ...(others.length > 0 && { kubernetesComponents: Object.fromEntries(others) }),
  };
}
