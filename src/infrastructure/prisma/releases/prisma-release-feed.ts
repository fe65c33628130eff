import { KUBERNETES_FEED, ReleaseFeed, type FeedResult } from '../../../modules/releases/ports/release-feed';
import { SystemPrisma } from '../../../database/prisma/prisma-clients';

export class PrismaReleaseFeed extends ReleaseFeed {
  constructor(private readonly prisma: SystemPrisma) {
    super();
  }

  async claim(url: string, now: Date, until: Date): Promise<{ failures: number } | undefined> {
    // Claim the release catalog refresh in one statement, so that only one of several replicas gets it.
    const rows = await this.prisma.$queryRaw<{ failures: number }[]>`
      INSERT INTO release_feeds AS f (tenant_id, url, due_at)
      SELECT id, ${url}, ${until} FROM tenants WHERE kind = 'platform'
      ON CONFLICT (tenant_id, url) DO UPDATE SET due_at = EXCLUDED.due_at WHERE f.due_at <= ${now}
      RETURNING f.failures`;
    return rows[0];
  }

  async succeeded(url: string, { versions, at, dueAt }: FeedResult): Promise<void> {
    await this.prisma.$transaction([
      url.startsWith(KUBERNETES_FEED)
        ? this.prisma.$executeRaw`
        INSERT INTO kubernetes_releases (tenant_id, version, source, discovered_at)
        SELECT t.id, v, 'feed', ${at} FROM tenants t, unnest(${[...versions]}::text[]) v WHERE t.kind = 'platform'
        ON CONFLICT DO NOTHING`
        : this.prisma.$executeRaw`
        INSERT INTO talos_releases AS r (tenant_id, version, discovered_at)
        SELECT t.id, v, ${at} FROM tenants t, unnest(${[...versions]}::text[]) v WHERE t.kind = 'platform'
        ON CONFLICT (tenant_id, version) DO UPDATE SET discovered_at = coalesce(r.discovered_at, EXCLUDED.discovered_at)`,
      this.prisma.releaseFeed.updateMany({
        where: { url },
        data: { dueAt, refreshedAt: at, failures: 0, lastError: null },
      }),
    ]);
  }

  async failed(url: string, { error, dueAt }: { error: string; dueAt: Date }): Promise<void> {
    await this.prisma.releaseFeed.updateMany({
      where: { url },
      data: { dueAt, failures: { increment: 1 }, lastError: error },
    });
  }
}
