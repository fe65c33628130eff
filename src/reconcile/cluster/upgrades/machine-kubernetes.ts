/** Chooses the Kubernetes versions in a machine's config: its recorded ones, or for a new machine the cluster's. */
import {
  allAt,
  joiningVersion,
  restartingVersion,
  type ComponentVersions,
} from '../../../domain/kubernetes/components';
import type { MachineConfigInput } from '../../../domain/machine-config/machine-config-input';
import type { MachineSetView } from '../../../domain/planner/model/cluster-snapshot';
import type { ClusterRows, MachineRow } from '../cluster-rows';
import type { MachineKubernetes } from '../../../domain/planner/model/stored/machine-upgrade';

type Role = MachineSetView['role'];

export function kubernetesOf(rows: ClusterRows, role: Role, machine: MachineRow): MachineKubernetes {
  const { bootstrappedAt, bootstrapSentAt, restore } = rows.cluster;
  const { kubernetes } = machine;
  // Workers keep their versions in a restore, which restarts only the control plane: older API servers may still run.
  const outlivesRestore = role === 'worker' && restore?.begunAt !== undefined;
  if (bootstrappedAt === undefined && bootstrapSentAt === undefined && !outlivesRestore) {
    // Before etcd is bootstrapped, no running Kubernetes component limits the version.
    return { versions: allAt(role, versionToStart(rows)) };
  }
  const isJoining = kubernetes === undefined || machine.facts?.contact === 'maintenance';
  return isJoining ? { versions: allAt(role, versionToJoin(rows, machine)) } : kubernetes;
}

/** Chooses the Kubernetes version before bootstrap. Once any machine may have a config, the others use its version. */
function versionToStart({ cluster: { restore, spec }, machines, lostKubernetes = {} }: ClusterRows): string {
  const former = machines
    .filter(
      (m) => restore !== undefined || m.configAppliedAt !== undefined || m.configRejection === undefined,
    )
    .flatMap(({ kubernetes }) => kubernetes?.versions ?? []);
  return restartingVersion([...former, lostKubernetes], spec.kubernetesVersion);
}

function versionToJoin({ cluster, machines, lostKubernetes = {} }: ClusterRows, self: MachineRow): string {
  const others = machines.filter(({ id }) => id !== self.id);
  const versionsOf = (some: readonly MachineRow[]): ComponentVersions[] =>
    some.flatMap(({ kubernetes }) => kubernetes?.versions ?? []);
  const existing = versionsOf(others.filter(({ gone }) => !gone));
  const lost = [...versionsOf(others.filter(({ gone }) => gone)), lostKubernetes];
  return joiningVersion(existing, lost, cluster.spec.kubernetesVersion);
}

type Versions = Pick<MachineConfigInput, 'kubernetesVersion' | 'kubernetesComponents'>;

/** Collapses equal component versions into one, so that a config hash does not depend on past upgrades. */
export function configVersions(versions: ComponentVersions, asked: string): Versions {
  const kubernetesVersion = versions.kubelet ?? asked;
  const others = Object.entries(versions).filter(([, version]) => version !== kubernetesVersion);
  return {
    kubernetesVersion,
    ...(others.length > 0 && { kubernetesComponents: Object.fromEntries(others) }),
  };
}
