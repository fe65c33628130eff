import type { AuditEntry, AuditLog } from '../../database/audit-log';
import type { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { CountedAudit } from './counted-audit';

async function written(tenants: number, actors: number, actions: number): Promise<AuditEntry[]> {
  const entries: AuditEntry[] = [];
  const work = { run: (_: string, then: (tx: unknown) => Promise<void>) => then({}) };
  const log = { append: async (_: unknown, entry: AuditEntry) => void entries.push(entry) };
  const audit = new CountedAudit(work as TenantUnitOfWork, log as unknown as AuditLog);
  for (let n = 0; n < tenants * actors * actions; n += 1) {
    audit.count({
      tenantId: `tenant-${n % tenants}`,
      actor: `token:${Math.floor(n / tenants) % actors}`,
      action: `cluster.${Math.floor(n / tenants / actors)}`,
      object: 'cluster',
      outcome: 'denied',
      requestId: 'request',
      detail: { code: 'FORBIDDEN' },
    });
  }
  await audit.write();
  return entries;
}

test.each([
  { tenants: 1, actors: 3, actions: 12, rows: 3 * 11, named: 3 },
  { tenants: 1, actors: 100, actions: 12, rows: 20 * 11 + 80, named: 100 },
  { tenants: 1, actors: 2000, actions: 12, rows: 20 * 11 + 480 + 1, named: 501 },
  { tenants: 1500, actors: 1, actions: 1, rows: 1500, named: 1 },
])(
  '$actions denials by each of $actors actors in $tenants tenants are all counted, in $rows rows',
  async ({ tenants, actors, actions, rows, named }) => {
    const entries = await written(tenants, actors, actions);
    expect({
      rows: entries.length,
      named: new Set(entries.map(({ actor }) => actor)).size,
      counted: entries.reduce((sum, { detail }) => sum + Number(detail?.['count']), 0),
    }).toEqual({ rows, named, counted: tenants * actors * actions });
  },
);
