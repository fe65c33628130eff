/** Local volumes are the PersistentVolumes that are tied to one Node, and are lost with its machine. */

export interface LocalVolume {
  readonly name: string;
  readonly node: string;
  /** As `namespace/name`; absent if the volume is available or released. */
  readonly claim?: string | undefined;
}

/** What a machine's removal destroys. */
export interface MachineStorage {
  readonly hostname: string;
  readonly hasDataDisk: boolean;
  /** The tenant joined it, so it is reset and not deleted. A reset leaves user volumes and other disks as they are. */
  readonly isJoined?: boolean;
  /** Undefined if the Kubernetes API did not list them, which does not mean that there are none. */
  readonly volumes: readonly LocalVolume[] | undefined;
}

export const holdsClaim = ({ volumes = [] }: MachineStorage): boolean =>
  volumes.some(({ claim }) => claim !== undefined);

interface Cluster {
  readonly managed: boolean;
  readonly bootstrappedAt?: Date | undefined;
  readonly restore?: object | undefined;
}

/** A restore clears the record of the bootstrap. */
export const hasHadKubernetes = ({ bootstrappedAt, restore }: Cluster): boolean =>
  (bootstrappedAt ?? restore) !== undefined;

/** A managed control plane runs none of the tenant's pods. */
export const mayHoldVolumes = (
  cluster: Cluster,
  { role, configAppliedAt }: { readonly role: string; readonly configAppliedAt?: Date | undefined },
): boolean =>
  hasHadKubernetes(cluster) && configAppliedAt !== undefined && (role === 'worker' || !cluster.managed);

const MOST_NAMED = 50;

/** Names the volumes, the claimed ones first. */
export function describeVolumes(volumes: readonly LocalVolume[]): string {
  const names = [...volumes]
    .sort((a, b) => Number(a.claim === undefined) - Number(b.claim === undefined))
    .map(({ name, claim }) => `${name} (${claim === undefined ? 'no claim' : `claim ${claim}`})`);
  const rest = names.length > MOST_NAMED ? ` and ${names.length - MOST_NAMED} more` : '';
  return `${names.slice(0, MOST_NAMED).join(', ')}${rest}`;
}
