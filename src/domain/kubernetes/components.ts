/**
 * The parts of Kubernetes that a machine runs by its config. Each has a version of its own while an upgrade is under way:
 * the API servers first, and no kubelet is ever newer than an API server.
 */
import { compareVersions } from '../version/parse-version';

/** In the order in which they are upgraded. `proxy` is the image in the config; its pods belong to the cluster. */
export const COMPONENTS = ['apiServer', 'controllerManager', 'scheduler', 'proxy', 'kubelet'] as const;
export type KubernetesComponent = (typeof COMPONENTS)[number];

/** Without v. A worker has a kubelet alone. */
export type ComponentVersions = Readonly<Partial<Record<KubernetesComponent, string>>>;

/** As people and images call them. */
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

/** Undefined of nothing. */
export const lowestOf = (versions: readonly string[]): string | undefined =>
  [...versions].sort(compareVersions)[0];

/** The oldest and the newest version of any component on any machine of a cluster. */
export interface VersionSpan {
  readonly lowest: string;
  readonly highest: string;
  /** `kubelet of demo-w-1`: who is behind, where somebody is. */
  readonly lagging?: string;
}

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

/**
 * What a machine that joins starts with: what every API server serves by now, so that its kubelet is not newer than any
 * of them. `asked`: for the first machines, which meet none.
 */
export const joiningVersion = (controlPlane: readonly ComponentVersions[], asked: string): string =>
  lowestOf(controlPlane.flatMap(({ apiServer }) => apiServer ?? [])) ?? asked;

/**
 * What a control plane runs that is restored from a backup: the newest that its machines ran, workers among them, which are
 * still there. Not yet what is `asked` for, where it had an API server: upgrades have an order, and may be held.
 */
export const restartingVersion = (former: readonly ComponentVersions[], asked: string): string => {
  const served = former.some(({ apiServer }) => apiServer !== undefined);
  return [...(served ? [] : [asked]), ...former.flatMap((versions) => Object.values(versions))].reduce(
    higherOf,
  );
};

const higherOf = (a: string, b: string): string => (compareVersions(a, b) < 0 ? b : a);
