import type { AppPrisma } from './prisma-clients';
import { PrismaTenantUnitOfWork } from './prisma-tenant-unit-of-work';

/** A client that fails with a given code. Real PostgreSQL errors are tested in test/integration/database-away.spec.ts. */
const failing = (code: string): AppPrisma =>
  ({
    $transaction: () => Promise.reject(Object.assign(new Error('x'), { code })),
  }) as unknown as AppPrisma;

test.each([
  { code: 'P2028', kind: 'unavailable' },
  { code: 'P2024', kind: 'unavailable' },
  { code: 'P2002', kind: undefined },
])('database error $code is reported as $kind', async ({ code, kind }) => {
  const run = new PrismaTenantUnitOfWork(failing(code)).run('t', () => Promise.resolve());
  await expect(run).rejects.toMatchObject(kind === undefined ? { code } : { kind, code: 'UNAVAILABLE' });
});
