/**
 * The Kubernetes components in a machine's config. Each has its own version during an upgrade: API servers go first, and a
 * kubelet is never newer.
 */
import { z } from 'zod';
import { compareVersions } from '../versions/parse-version';
import type { Stored } from '../shared/stored';
import type { VersionSpan } from '../versions/version-verdict';

/** Kubernetes components in upgrade order. `proxy` is only the kube-proxy image in the machine config. */
export const COMPONENTS = ['apiServer', 'controllerManager', 'scheduler', 'proxy', 'kubelet'] as const;
export type KubernetesComponent = (typeof COMPONENTS)[number];

/** Component versions, without `v`. A worker has only a kubelet. */
export const ComponentVersions = z.partialRecord(z.enum(COMPONENTS), z.string());
export type ComponentVersions = Stored<typeof ComponentVersions>;

export const COMPONENT_NAMES: Readonly<Record<KubernetesComponent, string>> = {
  apiServer: 'kube-apiserver',
  controllerManager: 'kube-controller-manager',
  scheduler: 'kube-scheduler',
  proxy: 'kube-proxy',
  kubelet: 'kubelet',
};

export const componentsOf = (role: 'control-plane' | 'worker'): readonly KubernetesComponent[] =>
  role === 'control-plane' ? COMPONENTS : ['kubelet'];

export const allAt = (role: 'control-plane' | 'worker', version: string): ComponentVersions =>
  Object.fromEntries(componentsOf(role).map((component) => [component, version]));

export const lowestOf = (versions: readonly string[]): string | undefined =>
  [...versions].sort(compareVersions)[0];

export interface MachineComponents {
  readonly hostname: string;
  readonly versions: ComponentVersions;
}

export function spanOf(machines: readonly MachineComponents[]): VersionSpan | undefined {
  const parts = machines.flatMap(({ hostname, versions }) =>
    COMPONENTS.flatMap((component) => {
      const version = versions[component];
      return version === undefined ? [] : [{ version, name: `${COMPONENT_NAMES[component]} of ${hostname}` }];
    }),
  );
  const [first] = parts.sort((a, b) => compareVersions(a.version, b.version));
  const highest = parts.at(-1)?.version;
  if (first === undefined || highest === undefined) {
    return undefined;
  }
  const { version: lowest, name: lagging } = first;
  return { lowest, highest, ...(lowest !== highest && { lagging }) };
}

const oldestApiServer = (machines: readonly ComponentVersions[]): string | undefined =>
  lowestOf(machines.flatMap(({ apiServer }) => apiServer ?? []));

/**
 * A joining machine starts at the oldest API server's version, so that its kubelet is never newer. A lost control plane
 * returns at the version that it ran, so only the first machines start at `asked`.
 */
export const joiningVersion = (
  existing: readonly ComponentVersions[],
  lost: readonly ComponentVersions[],
  asked: string,
): string => oldestApiServer(existing) ?? oldestApiServer(lost) ?? asked;

/**
 * A restored control plane starts at the newest version that any machine ran, including surviving workers. `asked` counts
 * only if no API server ever ran, because upgrades are ordered and may be paused.
 */
export const restartingVersion = (former: readonly ComponentVersions[], asked: string): string => {
  const served = former.some(({ apiServer }) => apiServer !== undefined);
  return [...(served ? [] : [asked]), ...former.flatMap((versions) => Object.values(versions))].reduce(
    higherOf,
  );
};

const higherOf = (a: string, b: string): string => (compareVersions(a, b) < 0 ? b : a);
