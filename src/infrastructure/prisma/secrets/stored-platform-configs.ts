import { createHash } from 'node:crypto';
import type { WeightedPatch } from '../../../domain/machine-config/machine-config-input';
import { operatorPatch, readOperatorPatch } from '../../../domain/platform-config/operator-patch';
import {
  configForNewCluster,
  differsFor,
  INITIAL_CONFIG_ID,
  NEWEST_PLATFORM_REVISION,
  type ClusterKind,
  type ConfigCandidate,
  type PlatformConfig,
} from '../../../domain/platform-config/platform-config';
import { PlatformConfigs, type ConfiguredCluster } from '../../../reconcile/ports/platform-configs';
import type { SecretRepository } from '../../../reconcile/ports/secret.repository';
import type { SystemPrisma } from '../../../database/prisma/prisma-clients';

const secretName = (patchDigest: string): string => `operator-patch/${patchDigest}`;

/** The operator's patch can hold credentials, so it is stored as a secret. A config's content never changes. */
export class StoredPlatformConfigs extends PlatformConfigs {
  private readonly known = new Map<string, PlatformConfig>();
  private isDeclared = false;

  constructor(
    private readonly prisma: SystemPrisma,
    private readonly secrets: SecretRepository,
    /** This process's MANAGED_CONFIG_PATCH. */
    private readonly patch: WeightedPatch | undefined,
    private readonly startedAt: Date,
  ) {
    super();
  }

  async declare(): Promise<void> {
    if (this.isDeclared) {
      return;
    }
    const { prisma, startedAt: wantedAt } = this;
    const patchDigest = await this.storePatch();
    const { id: tenantId } = await prisma.tenant.findFirstOrThrow({ where: { kind: 'platform' } });
    const id = `${NEWEST_PLATFORM_REVISION}-${patchDigest ?? 'none'}`;
    await prisma.platformConfig.createMany({
      data: [
        { id: INITIAL_CONFIG_ID, tenantId, revision: 0, patchDigest, wantedAt: new Date(0) },
        { id, tenantId, revision: NEWEST_PLATFORM_REVISION, patchDigest, wantedAt },
      ],
      skipDuplicates: true,
    });
    await prisma.platformConfig.updateMany({ where: { id, wantedAt: { lt: wantedAt } }, data: { wantedAt } });
    this.isDeclared = true;
  }

  async assignNewest(cluster: ConfiguredCluster, now: Date): Promise<string | undefined> {
    return this.assign(cluster, configForNewCluster(await this.listCandidates(now)));
  }

  async assignAlike(cluster: ConfiguredCluster, kind: ClusterKind, now: Date): Promise<string | undefined> {
    const newestId = configForNewCluster(await this.listCandidates(now));
    const configs = await this.prisma.platformConfig.findMany();
    const current = configs.find(({ id }) => id === (cluster.platformConfigId ?? INITIAL_CONFIG_ID));
    const newest = configs.find(({ id }) => id === newestId);
    if (current === undefined || newest === undefined) {
      return cluster.platformConfigId;
    }
    const isAlike = newest.revision > current.revision && !differsFor(kind, current, newest);
    return isAlike ? this.assign(cluster, newest.id) : cluster.platformConfigId;
  }

  private async assign(
    { id, tenantId, platformConfigId: current }: ConfiguredCluster,
    newest: string | undefined,
  ): Promise<string | undefined> {
    if (newest === undefined || newest === current) {
      return current;
    }
    // A standby that was claimed meanwhile has another tenant, and keeps its config.
    const { count } = await this.prisma.cluster.updateMany({
      where: { id, tenantId, platformConfigId: current ?? null },
      data: { platformConfigId: newest },
    });
    return count > 0 ? newest : current;
  }

  async read(id: string = INITIAL_CONFIG_ID): Promise<PlatformConfig> {
    const known = this.known.get(id);
    if (known !== undefined) {
      return known;
    }
    const row = await this.prisma.platformConfig.findUnique({ where: { id } });
    if (row === null && id === INITIAL_CONFIG_ID) {
      // No worker of this release has run yet.
      return { revision: 0, ...(this.patch && readOperatorPatch(this.patch)) };
    }
    const text =
      typeof row?.patchDigest === 'string' ? await this.secrets.get(secretName(row.patchDigest)) : null;
    if (row === null || text === undefined) {
      throw new Error("the platform's config of the cluster is not stored");
    }
    const config = {
      revision: row.revision,
      ...(text && readOperatorPatch(operatorPatch(Buffer.from(text).toString()))),
    };
    this.known.set(id, config);
    return config;
  }

  async readAll(): Promise<PlatformConfig[]> {
    const rows = await this.prisma.platformConfig.findMany({ select: { id: true } });
    return Promise.all(rows.map(({ id }) => this.read(id)));
  }

  /** A cluster in an open rollout counts for its previous patch until it has finished and the soak time has passed. */
  private listCandidates(now: Date): Promise<ConfigCandidate[]> {
    return this.prisma.$queryRaw<ConfigCandidate[]>`
      WITH trials AS (
        SELECT m.cluster_id, m.previous_config_id
        FROM fleet_upgrades u JOIN fleet_upgrade_clusters m ON m.fleet_upgrade_id = u.id
        WHERE u.ended_at IS NULL AND m.previous_config_id IS NOT NULL
          AND (m.state <> 'Done' OR m.ended_at + u.soak_seconds * interval '1 second' > ${now}::timestamptz)
      ),
      proofs AS (
        SELECT p.patch_digest, count(*)::int AS clusters
        FROM clusters c JOIN tenants t ON t.id = c.tenant_id
        LEFT JOIN trials ON trials.cluster_id = c.id
        JOIN platform_configs p
          ON p.id = coalesce(trials.previous_config_id, c.platform_config_id, ${INITIAL_CONFIG_ID})
        WHERE t.kind <> 'standby' AND c.managed AND c.delete_requested_at IS NULL AND c.bootstrapped_at IS NOT NULL
        GROUP BY p.patch_digest
      )
      SELECT p.id, p.stopped, coalesce(proofs.clusters, 0) AS "provenOn"
      FROM platform_configs p LEFT JOIN proofs ON proofs.patch_digest IS NOT DISTINCT FROM p.patch_digest
      ORDER BY p.wanted_at DESC`;
  }

  /** Returns the patch's digest, or null without a patch. */
  private async storePatch(): Promise<string | null> {
    if (this.patch === undefined) {
      return null;
    }
    const digest = createHash('sha256').update(this.patch.content).digest('hex');
    await this.secrets.putIfAbsent(secretName(digest), Buffer.from(this.patch.content));
    return digest;
  }
}
