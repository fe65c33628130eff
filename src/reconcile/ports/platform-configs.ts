import type { ClusterKind, PlatformConfig } from '../../domain/platform-config/platform-config';

export interface ConfiguredCluster {
  readonly id: string;
  readonly tenantId: string;
  readonly platformConfigId?: string | undefined;
}

/** The platform configs that managed control planes have or had. */
export abstract class PlatformConfigs {
  /** Stores this process's config as the wanted one, unless a process that started later has another. */
  abstract declare(): Promise<void>;
  /** Gives the cluster the config that `configForNewCluster` chooses, and returns the ID that it then has. */
  abstract assignNewest(cluster: ConfiguredCluster, now: Date): Promise<string | undefined>;
  /** Like `assignNewest`, but only if that config is of a later revision and changes nothing for a cluster of this kind. */
  abstract assignAlike(cluster: ConfiguredCluster, kind: ClusterKind, now: Date): Promise<string | undefined>;
  /** @param id absent for a cluster that is older than staged rollouts. */
  abstract read(id: string | undefined): Promise<PlatformConfig>;
  abstract readAll(): Promise<PlatformConfig[]>;
}
