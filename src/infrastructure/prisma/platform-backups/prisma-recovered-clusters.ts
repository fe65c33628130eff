import { createHash } from 'node:crypto';
import type { Explain } from '../../../domain/planner/model/plan';
import { heldSteps, RECOVERED } from '../../../domain/planner/backups/platform-recovery';
import { DomainError } from '../../../domain/shared/errors';
import type { Condition } from '../../../domain/shared/condition';
import { Prisma } from '../../../generated/prisma/client';
import type { AuditLog } from '../../../database/audit-log';
import type { Outbox } from '../../../database/outbox';
import type { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { newId } from '../../../platform/ids';
import type { UnknownMachine } from '../providers/adopt-machine';
import { clientOf } from '../../../database/prisma/prisma-tenant-unit-of-work';
import type { SystemPrisma } from '../../../database/prisma/prisma-clients';

export interface RecoveredCluster {
  readonly id: string;
  readonly tenantId: string;
  /** The cluster's name, as `tenant/cluster`. */
  readonly name: string;
  /** Whether the cluster's machines match the records restored from the platform backup. */
  readonly agrees: boolean;
  readonly message: string;
  /** The steps that a release would start. */
  readonly steps: readonly string[];
  /** A digest of the differences and steps, with which an operator confirms them. Absent until the cluster is probed. */
  readonly code?: string;
}

/** Lists and releases the clusters that are on hold after a platform restore. */
export class PrismaRecoveredClusters {
  constructor(
    private readonly system: SystemPrisma,
    private readonly work: TenantUnitOfWork,
    private readonly audit: AuditLog,
    private readonly outbox: Outbox,
  ) {}

  async list(): Promise<RecoveredCluster[]> {
    const tenants = new Map((await this.system.tenant.findMany()).map(({ id, name }) => [id, name]));
    const found = await this.system.cluster.findMany({
      where: { recovery: { not: Prisma.DbNull } },
      select: { id: true, tenantId: true, name: true, conditions: true, explain: true },
      orderBy: [{ tenantId: 'asc' }, { name: 'asc' }],
    });
    return found.map(({ id, tenantId, name, conditions, explain }) => {
      const verdict = (conditions as unknown as Condition[]).find(({ type }) => type === RECOVERED);
      const message = verdict?.message ?? 'the machines have not been probed yet: start a worker';
      const steps = verdict === undefined ? [] : heldSteps(explain as unknown as Explain);
      const code = createHash('sha256')
        .update(JSON.stringify([id, message, steps]))
        .digest('hex')
        .slice(0, 8);
      return {
        id,
        tenantId,
        name: `${tenants.get(tenantId)}/${name}`,
        message,
        steps,
        agrees: verdict?.status === 'True',
        ...(verdict && { code }),
      };
    });
  }

  /** Lists unowned machines at the platform's providers, and at those that supply a cluster on hold. */
  async listUnknownMachines(): Promise<UnknownMachine[]> {
    const providers = await this.system.$queryRaw<{ id: string }[]>`
      SELECT id::text FROM providers WHERE hidden UNION
      SELECT provider_id::text FROM machine_request_sets s JOIN clusters c ON c.id = s.cluster_id WHERE c.recovery IS NOT NULL`;
    const found = await this.system.machine.findMany({
      where: {
        providerId: { in: providers.map(({ id }) => id) },
        clusterId: null,
        requestId: null,
        goneAt: null,
      },
      orderBy: { providerMachineRef: 'asc' },
    });
    return found.map(({ providerMachineRef: reference, providerId, ...machine }) => ({
      ...machine,
      providerId: providerId ?? '',
      reference,
    }));
  }

  /**
   * Releases a cluster after a platform restore. Its machine requests go first, so that a retry after a crash can
   * finish.
   */
  async release({ id, tenantId, name, message, steps }: RecoveredCluster, reason: string): Promise<void> {
    await this.system.machineRequest.updateMany({
      where: { clusterId: id },
      data: { leaseHolder: null, leaseExpiresAt: null },
    });
    await this.work.run(tenantId, async (tx) => {
      const { count } = await clientOf(tx).cluster.updateMany({
        where: { id, recovery: { not: Prisma.DbNull } },
        data: { recovery: Prisma.DbNull, version: { increment: 1 } },
      });
      if (count === 0) {
        throw new DomainError('stale', 'CLUSTER_RELEASED', `${name} was released meanwhile`);
      }
      await this.outbox.append(tx, {
        kind: 'Cluster',
        objectId: id,
        change: 'updated',
        hintKey: `cluster:${id}`,
      });
      await this.audit.allowed(
        tx,
        { actor: 'quorate-admin', requestId: newId() },
        'cluster.release',
        `cluster/${name.slice(name.indexOf('/') + 1)}`,
        { reason, found: message, steps: [...steps] },
      );
    });
  }
}
