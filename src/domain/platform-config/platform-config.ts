/**
 * The part of a managed control plane's config that goes out in stages (ADR 36): the operator's patch, and this
 * release's fixes that restart nothing. Fixes that do restart something are in `config-revisions.ts`.
 */
import type { WeightedPatch } from '../machine-config/machine-config-input';
import type { PlatformImages } from './platform-images';

export interface PlatformConfig {
  readonly revision: number;
  readonly operatorPatch?: WeightedPatch | undefined;
  readonly images?: PlatformImages | undefined;
}

/** The config of the clusters that are older than staged rollouts: revision 0, and the operator's patch of that time. */
export const INITIAL_CONFIG_ID = 'initial';

/** The traits of a cluster that decide which fixes apply to it. */
export interface ClusterKind {
  /** Its control-plane machines do not register as Nodes. */
  readonly hiddenNodes: boolean;
  readonly konnectivity: boolean;
}

/** The revision that introduced each fix, and the clusters that it is for. Never add a fix to a released revision. */
const FIXES = {
  /** A control-plane machine returns to etcd without discovery. */
  bypassesDownPeers: { revision: 1, isFor: ({ hiddenNodes }: ClusterKind): boolean => hiddenNodes },
  /** No admission webhook can keep konnectivity's agents out. */
  reviewsAgentsLocally: { revision: 2, isFor: ({ konnectivity }: ClusterKind): boolean => konnectivity },
  /** Konnectivity's agents and the `kubernetes` Service reach the members without Quorate. It changes only manifests. */
  agentsDialMembers: { revision: 3, isFor: ({ konnectivity }: ClusterKind): boolean => konnectivity },
  /** On Kubernetes 1.37, the autoscaler's static pod runs its release 1.37. */
  updatesAutoscaler: { revision: 3, isFor: ({ hiddenNodes }: ClusterKind): boolean => hiddenNodes },
  /** The server's pod and the agents get HAProxy 3.2.22, and the reviewer parses only tokens whose signature holds. */
  updatesHaproxy: { revision: 4, isFor: ({ konnectivity }: ClusterKind): boolean => konnectivity },
  /** The server gets a memory limit. It and the agents get konnectivity v0.37.2 and HAProxy 3.2.27. */
  limitsKonnectivity: { revision: 5, isFor: ({ konnectivity }: ClusterKind): boolean => konnectivity },
  /** The server and the agents get konnectivity v0.37.3 and HAProxy 3.2.31. */
  patchesKonnectivity: { revision: 6, isFor: ({ konnectivity }: ClusterKind): boolean => konnectivity },
  /** The autoscaler's static pod runs 1.34.6, 1.35.3 or 1.36.2 on those minor versions of Kubernetes. */
  patchesAutoscaler: { revision: 6, isFor: ({ hiddenNodes }: ClusterKind): boolean => hiddenNodes },
} as const;

export type StagedFix = keyof typeof FIXES;

export const NEWEST_PLATFORM_REVISION: number = Math.max(
  ...Object.values(FIXES).map(({ revision }) => revision),
);

export const hasStagedFix = (fix: StagedFix, cluster: ClusterKind, revision: number = 0): boolean =>
  revision >= FIXES[fix].revision && FIXES[fix].isFor(cluster);

export interface PlatformConfigSummary {
  readonly revision: number;
  readonly patchDigest: string | null;
}

/** Whether two platform configs differ for this cluster. If they do not, a rollout learns nothing from it. */
export const differsFor = (
  cluster: ClusterKind,
  a: PlatformConfigSummary,
  b: PlatformConfigSummary,
): boolean =>
  a.patchDigest !== b.patchDigest ||
  (Object.keys(FIXES) as StagedFix[]).some(
    (fix) => hasStagedFix(fix, cluster, a.revision) !== hasStagedFix(fix, cluster, b.revision),
  );

export interface ConfigCandidate {
  readonly id: string;
  /** Its rollout halted or was aborted. */
  readonly stopped: boolean;
  /** How many running clusters have its operator patch, without those that are still trying it in a rollout. */
  readonly provenOn: number;
}

/**
 * A new cluster gets the wanted config once its patch is proven, and until then the patch that most clusters run.
 * If no cluster runs, it gets the newest config whose rollout has not stopped.
 */
export function configForNewCluster(newestFirst: readonly ConfigCandidate[]): string | undefined {
  const [wanted] = newestFirst;
  if (wanted !== undefined && !wanted.stopped && wanted.provenOn > 0) {
    return wanted.id;
  }
  const unstopped = newestFirst.filter(({ stopped }) => !stopped);
  const candidates = unstopped.length > 0 ? unstopped : newestFirst;
  // The sort is stable, so the newest wins a tie.
  return candidates.toSorted((a, b) => b.provenOn - a.provenOn)[0]?.id;
}
