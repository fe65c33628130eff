import { Injectable } from '@nestjs/common';
import type { FleetMember } from '../../domain/fleet-upgrades/fleet-member';
import { skipIfUnprotected } from '../../domain/fleet-upgrades/foresee-upgrade';
import type { NewMember } from '../../domain/fleet-upgrades/version-changes';
import { warnOfSupport } from '../../domain/maintenance/support-ends';
import { duePatch, VERSION_PARTS } from '../../domain/versions/resolve-versions';
import type { AskedVersions, VersionContext } from '../../domain/versions/version-verdict';
import { Config } from '../../platform/config/config';
import { BackupAvailability } from '../clusters/backup-availability';
import { expectsBackup } from '../clusters/upgrade-backup';
import { VersionRules } from '../releases/version-rules';
import { MaintenanceNotices } from './maintenance-notices';
import { MaintenanceRepository, type RunningCluster } from './maintenance.repository';

/** Many clusters share a window, so more run at once than in an operator's fleet upgrade. */
export const AUTOMATIC_TERMS = { stages: ['1', '10%'], atOnce: 20, stopAfter: 1 } as const;
/** The grace period for a new cluster, whose versions the tenant has just chosen. */
const NEW_CLUSTER_MS = 24 * 3_600_000;

/** Plans a fleet upgrade for each patch release that clusters are due, and warns of minor versions that get no more. */
@Injectable()
export class PatchUpgrades {
  constructor(
    private readonly config: Config,
    private readonly repository: MaintenanceRepository,
    private readonly rules: VersionRules,
    private readonly notices: MaintenanceNotices,
    private readonly backups: BackupAvailability,
  ) {}

  async plan(now: Date): Promise<void> {
    const { PATCH_UPGRADE_NOTICE_SECONDS: notice, PATCH_UPGRADE_SOAK_SECONDS: soak } = this.config.values;
    const terms = {
      ...AUTOMATIC_TERMS,
      soakMs: soak * 1000,
      noticeUntil: new Date(now.getTime() + notice * 1000),
    };
    const followers = await this.withRules(await this.repository.followers());
    for (const part of VERSION_PARTS) {
      const due = followers.map(([cluster, context]) => ({
        ...cluster,
        version: duePatch(cluster, part, context),
      }));
      for (const version of new Set(due.flatMap((one) => one.version ?? []))) {
        const target = { [part]: version };
        const members = await this.toMembers(
          target,
          due.filter((one) => one.version === version),
        );
        await this.repository.enrol({ ...terms, target, members }, now);
      }
    }
  }

  /** Marks the clusters that lack a backup as skipped, so that no upgrade is announced to their tenants. */
  private async toMembers(target: AskedVersions, clusters: readonly RunningCluster[]): Promise<NewMember[]> {
    const hasStore = await this.backups.hasStore();
    const unsaved = await this.repository.withoutBackup(clusters.map(({ clusterId }) => clusterId));
    const skips = new Map(
      unsaved.map(({ id, spec, ...standing }) => [
        id,
        skipIfUnprotected(target, { spec, expectsBackup: expectsBackup(standing, spec, hasStore) }),
      ]),
    );
    return clusters.map(({ clusterId, name, talosVersion, kubernetesVersion }) => ({
      clusterId,
      name,
      earlierVersions: { talosVersion, kubernetesVersion },
      skip: skips.get(clusterId),
    }));
  }

  /** Marks the clusters of an automatic upgrade that are no longer due its release. */
  async markNotDue(versions: AskedVersions, members: readonly FleetMember[]): Promise<FleetMember[]> {
    const followers = await this.withRules(await this.repository.followers());
    const due = new Set(
      followers
        .filter(([one, context]) =>
          VERSION_PARTS.some((part) => versions[part] && versions[part] === duePatch(one, part, context)),
        )
        .map(([{ clusterId }]) => clusterId),
    );
    return members.map(({ cluster, ...member }) => ({
      ...member,
      ...(cluster && { cluster: { ...cluster, isNotDue: !due.has(member.clusterId) } }),
    }));
  }

  async warnOfSupport(now: Date): Promise<void> {
    const clusters = await this.repository.createdBefore(new Date(now.getTime() - NEW_CLUSTER_MS));
    for (const [cluster, context] of await this.withRules(clusters)) {
      const warnings = warnOfSupport(cluster, { ...context, now });
      if (warnings.some(({ minor }) => !cluster.warnedOf.includes(minor))) {
        const queued = await this.repository.queued(cluster.clusterId);
        await this.notices.warn(cluster.tenantId, cluster.cluster, { ...context, now }, queued);
      }
    }
  }

  /** Reads the catalog once, and each policy once. */
  private async withRules(clusters: readonly RunningCluster[]): Promise<[RunningCluster, VersionContext][]> {
    const contexts = new Map<string, VersionContext>();
    const paired: [RunningCluster, VersionContext][] = [];
    for (const cluster of clusters) {
      const { tenantId, size } = cluster;
      const key = `${tenantId} ${size}`;
      const context = contexts.get(key) ?? {
        catalogue: paired[0]?.[1].catalogue ?? (await this.rules.catalogue()),
        policy: await this.rules.policyFor({ tenantId, tier: size ?? undefined }),
        managed: size !== null,
        now: new Date(),
      };
      contexts.set(key, context);
      paired.push([cluster, context]);
    }
    return paired;
  }
}
