/** Works around three defects that keep the schema engine from using @prisma/adapter-pg 7.10. */
import { randomUUID } from 'node:crypto';
import { PrismaPg } from '@prisma/adapter-pg';
import { ColumnTypeEnum, type SqlQuery } from '@prisma/driver-adapter-utils';
import type { QueryResult } from 'pg';

type Adapter = Awaited<ReturnType<PrismaPg['connect']>>;

interface AdapterInternals {
  performIO(query: SqlQuery): Promise<QueryResult>;
  onError(error: unknown): never;
}

const CHAR_OID = 18;
const BPCHAR_OID = 1042;

/** The engine's advisory lock belongs to a session, so the pool has one connection. */
const poolConfig = (connectionString: string) => ({ connectionString, max: 1 });

function patch(adapter: Adapter): Adapter {
  const internals = adapter as unknown as AdapterInternals;
  const original = Object.getPrototypeOf(adapter) as Adapter;
  // 1. The adapter rejects the catalog type "char", which the engine reads during introspection.
  adapter.queryRaw = async (query) => {
    const rows = await internals.performIO(query);
    const chars = [...rows.fields.entries()].filter(([, field]) => field.dataTypeID === CHAR_OID);
    for (const [, field] of chars) {
      field.dataTypeID = BPCHAR_OID;
    }
    const withRows: unknown = Object.create(adapter, { performIO: { value: async () => rows } });
    const result = await original.queryRaw.call(withRows, query);
    for (const [index] of chars) {
      result.columnTypes[index] = ColumnTypeEnum.Character;
    }
    return result;
  };
  // 2. It splits scripts at every semicolon. A single simple query is atomic, and keeps functions and DO blocks intact.
  adapter.executeScript = async (script) => {
    try {
      await adapter.underlyingDriver().query(script);
    } catch (error) {
      internals.onError(error);
    }
  };
  return adapter;
}

export class EngineAdapterFactory extends PrismaPg {
  private readonly adapters: Adapter[] = [];

  constructor(private readonly url: string) {
    super(poolConfig(url));
  }

  override async connect(): Promise<Adapter> {
    const adapter = patch(await super.connect());
    this.adapters.push(adapter);
    return adapter;
  }

  // 3. It drops the shadow database while still connected to it, which PostgreSQL refuses.
  override async connectToShadowDb(): Promise<Adapter> {
    const database = `prisma_migrate_shadow_db_${randomUUID()}`;
    const admin = await super.connect();
    await admin.executeScript(`CREATE DATABASE "${database}"`);
    // The URL carries the TLS parameters, and would override a `database` option.
    const url = new URL(this.url);
    url.pathname = `/${database}`;
    const shadow = patch(await new PrismaPg(poolConfig(url.href)).connect());
    const disconnect = shadow.dispose.bind(shadow);
    shadow.dispose = async () => {
      await disconnect();
      await admin.executeScript(`DROP DATABASE "${database}" WITH (FORCE)`);
      await admin.dispose();
    };
    return shadow;
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.adapters.map((adapter) => adapter.dispose()));
  }
}
