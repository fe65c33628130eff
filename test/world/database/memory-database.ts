/**
 * The simulation's database: in-memory tables behind Prisma's client interface, so that the real adapters run on it.
 * Transactions are serial and roll back on failure. A tenant's client sees only its own rows.
 */
import type { Prisma } from '../../../src/generated/prisma/client';
import type { AppPrisma, SystemPrisma } from '../../../src/database/prisma/prisma-clients';
import type { Row, Where } from './match-row';
import { readSchema, type Model } from './read-schema';
import { runStatement } from './statements';
import { Table } from './table';

type Args = Readonly<Record<string, never>> & { readonly where?: Where; readonly data?: unknown };
let counted = 0n;
let schema: readonly Model[] | undefined;

export class MemoryDatabase {
  readonly tables = new Map<string, Table>();
  /** The old rows of the tables that the running transaction changed. */
  private undo: Map<Table, readonly Row[]> | undefined;
  private last: Promise<unknown> = Promise.resolve();

  constructor(
    /** Called after each transaction that changed something. */
    private readonly committed: () => void,
    /** Whether the database fails a transaction of the reconciler now. */
    private readonly fails: () => boolean,
  ) {
    schema ??= readSchema(() => (counted += 1n));
    for (const model of schema) {
      this.tables.set(model.name, new Table(model, (table, rows) => this.keep(table, rows)));
    }
  }

  table(name: string): Table {
    const table = this.tables.get(name);
    if (table === undefined) {
      throw new Error(`the in-memory database has no ${name}`);
    }
    return table;
  }

  /** All tenants' rows. */
  get system(): SystemPrisma {
    return new MemoryClient(this, false).facade as unknown as SystemPrisma;
  }

  /** As the application's login: without a tenant there are no rows. */
  get app(): AppPrisma {
    return new MemoryClient(this, true).facade as unknown as AppPrisma;
  }

  transaction<T>(work: () => Promise<T>, mayFail = false): Promise<T> {
    const run = this.last.then(async () => {
      this.undo = new Map();
      try {
        const result = await work();
        if (mayFail && this.fails()) {
          throw new Error('deadlock detected');
        }
        const hasChanged = this.undo.size > 0;
        this.undo = undefined;
        if (hasChanged) {
          this.committed();
        }
        if (mayFail && this.fails()) {
          throw new Error('the connection was lost, and nobody knows whether it was committed');
        }
        return result;
      } catch (error) {
        this.undo?.forEach((rows, table) => (table.rows = rows));
        this.undo = undefined;
        throw error;
      }
    });
    this.last = run.catch(() => undefined);
    return run;
  }

  private keep(table: Table, rows: readonly Row[]): void {
    if (this.undo?.has(table) === false) {
      this.undo.set(table, rows);
    }
  }
}

class MemoryClient {
  tenantId: string | undefined;

  constructor(
    private readonly database: MemoryDatabase,
    private readonly isOfTenant: boolean,
  ) {}

  table(name: string): Table {
    return this.database.table(name);
  }

  /** What the adapters take for Prisma's client: `client.machine.findMany(...)`. */
  readonly facade: object = new Proxy(this, {
    get: (_self, name) => this.member(name as string),
  });

  private readonly known = new Map<string, unknown>();

  private member(name: string): unknown {
    let member = this.known.get(name);
    if (member === undefined) {
      member = this.make(name);
      this.known.set(name, member);
    }
    return member;
  }

  private make(name: string): unknown {
    switch (name) {
      case '$transaction':
        return (work: (tx: object) => Promise<unknown>) =>
          this.database.transaction(
            () => work(this.isOfTenant ? new MemoryClient(this.database, true).facade : this.facade),
            !this.isOfTenant,
          );
      // Only the search for workers of an older release sends plain text, and a run has none.
      case '$queryRawUnsafe':
        return async () => [];
      case '$queryRaw':
      case '$executeRaw':
        return async (sql: readonly string[] | Prisma.Sql, ...values: unknown[]) =>
          'strings' in sql ? runStatement(this, sql.strings, sql.values) : runStatement(this, sql, values);
      default:
        return this.delegate(this.table(name));
    }
  }

  /** Row-level security: rows of other tenants are not there. */
  private seen(table: Table, where: Where | undefined): Where | undefined {
    return this.isOfTenant && table.model.columns.some(({ name }) => name === 'tenantId')
      ? { tenantId: this.tenantId ?? 'nobody', ...where }
      : where;
  }

  private delegate(table: Table): Record<string, (args: Args) => Promise<unknown>> {
    const find = (args: Args = {}): Row[] => table.find({ ...args, where: this.seen(table, args.where) });
    const insert = (data: unknown): Row => {
      const row = table.insert(data as Row);
      if (this.isOfTenant && 'tenantId' in row && row['tenantId'] !== this.tenantId) {
        throw new Error(`row-level security: a ${table.model.name} of another tenant`);
      }
      return row;
    };
    const change = ({ where, data }: Args): Row[] => table.change(this.seen(table, where), data as Row);
    const one = (rows: readonly Row[]): Row => {
      if (rows[0] === undefined) {
        throw new Error(`no ${table.model.name} found`);
      }
      return rows[0];
    };
    return {
      findMany: async (args) => find(args),
      findFirst: async (args) => find(args)[0] ?? null,
      findUnique: async (args) => find(args)[0] ?? null,
      findUniqueOrThrow: async (args) => one(find(args)),
      findFirstOrThrow: async (args) => one(find(args)),
      count: async (args) => find(args).length,
      create: async ({ data }) => insert(data),
      createMany: async ({ data }) => ({ count: [data].flat().map(insert).length }),
      update: async (args) => one(change(args)),
      updateMany: async (args) => ({ count: change(args).length }),
      updateManyAndReturn: async (args) => change(args),
      upsert: async (args) => {
        const { where, create, update } = args as unknown as Record<string, Row>;
        const [found] = change({ where, data: update } as unknown as Args);
        return found ?? insert(create);
      },
      delete: async ({ where }) => one(table.remove(this.seen(table, where))),
      deleteMany: async (args) => ({ count: table.remove(this.seen(table, args.where)).length }),
    };
  }
}
