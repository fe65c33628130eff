import { DomainError } from '../../../domain/shared/errors';
import { newId } from '../../../platform/ids';
import { SecretRepository, type PutOptions } from '../../../reconcile/ports/secret.repository';
import type { SystemPrisma } from '../../../database/prisma/prisma-clients';
import type { WrappingKey } from '../../secrets/envelope';

const ROTATED_AT_ONCE = 100;

interface Sealed {
  readonly id: string;
  readonly keyId: string;
  readonly envelope: Uint8Array;
}

/** Secrets are rows of the platform tenant that only the system role can access. */
export class PrismaSecretRepository extends SecretRepository {
  private platformId: string | undefined;

  constructor(
    private readonly prisma: SystemPrisma,
    private readonly key: WrappingKey,
    /** The decrypt-only key of a rotation. */
    private readonly second?: WrappingKey,
  ) {
    super();
  }

  async get(name: string): Promise<Uint8Array | undefined> {
    const row = await this.prisma.secret.findUnique({ where: await this.byName(name) });
    return row === null ? undefined : this.open(row);
  }

  async revisionOf(name: string): Promise<number | undefined> {
    const found = await this.prisma.secret.findUnique({
      where: await this.byName(name),
      select: { revision: true },
    });
    return found?.revision;
  }

  async putIfAbsent(name: string, value: Uint8Array, { clusterId }: PutOptions = {}): Promise<Uint8Array> {
    const id = newId();
    const envelope = new Uint8Array(this.key.seal(id, value));
    const tenantId = await this.platformTenant();
    await this.prisma.secret.createMany({
      data: { id, tenantId, clusterId: clusterId ?? null, name, keyId: this.key.id, envelope },
      skipDuplicates: true,
    });
    const stored = await this.get(name);
    if (stored === undefined) {
      throw new DomainError('stale', 'SECRET_DELETED', 'the secret was deleted while it was being stored');
    }
    return stored;
  }

  async replace(name: string, revision: number, value: Uint8Array): Promise<boolean> {
    const where = await this.byName(name);
    const row = await this.prisma.secret.findUnique({ where, select: { id: true } });
    if (row === null) {
      return false;
    }
    const envelope = new Uint8Array(this.key.seal(row.id, value));
    const { count } = await this.prisma.secret.updateMany({
      where: { id: row.id, revision },
      data: { keyId: this.key.id, envelope, sealedAt: new Date(), revision: { increment: 1 } },
    });
    return count > 0;
  }

  async delete(name: string): Promise<void> {
    await this.prisma.secret.deleteMany({ where: { tenantId: await this.platformTenant(), name } });
  }

  /** Re-encrypts secrets with the current key, and returns their number. Resumable. */
  async rotate(): Promise<number> {
    const others = { keyId: { not: this.key.id } };
    let count = 0;
    for (;;) {
      const rows = await this.prisma.secret.findMany({ where: others, take: ROTATED_AT_ONCE });
      for (const row of rows) {
        const envelope = new Uint8Array(this.key.seal(row.id, this.open(row)));
        await this.prisma.secret.updateMany({
          where: { id: row.id, revision: row.revision, ...others },
          data: { keyId: this.key.id, envelope, sealedAt: new Date() },
        });
      }
      count += rows.length;
      if (rows.length < ROTATED_AT_ONCE) {
        return count;
      }
    }
  }

  private open({ id, keyId, envelope }: Sealed): Buffer {
    const key = keyId === this.second?.id ? this.second : this.key;
    return key.open(id, keyId, envelope);
  }

  private async byName(name: string) {
    return { tenantId_name: { tenantId: await this.platformTenant(), name } };
  }

  /** There is exactly one platform tenant, and it is never deleted. */
  private async platformTenant(): Promise<string> {
    if (this.platformId === undefined) {
      const platform = await this.prisma.tenant.findFirst({
        where: { kind: 'platform' },
        select: { id: true },
      });
      if (platform === null) {
        const message = 'the installation has no platform tenant yet';
        throw new DomainError('unavailable', 'PLATFORM_TENANT_MISSING', message);
      }
      this.platformId = platform.id;
    }
    return this.platformId;
  }
}
