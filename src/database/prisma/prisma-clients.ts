/** The two database clients. The one that a class injects decides which tenants' rows it can see. */
import { PrismaPg } from '@prisma/adapter-pg';
import { Pool, type PoolConfig } from 'pg';
import { PrismaClient, type Prisma } from '../../generated/prisma/client';
import { detectDrill } from './detect-drill';
import { endSilentConnections, POOL_IDLE_MS } from './end-silent-connections';
import { pipelinedRead } from './pipelined-read';
import { PoolWithReserve } from './reserve-pool';
import { statementNames, type StatementNamer } from './statement-names';

interface Options {
  readonly url: string;
  readonly poolSize: number;
  readonly applicationName?: string;
  readonly silenceMs?: number;
  /** Whether the client keeps prepared statements, which a transaction pooler may not support. */
  readonly prepares?: boolean;
}

/** Prisma ignores time zone offsets when writing and reading, which is correct only in UTC. */
const IN_UTC = '-c TimeZone=UTC';
/** A timeout for idle transactions, so that a hung process cannot hold row locks forever. */
const IDLE_TX_TIMEOUT = '-c idle_in_transaction_session_timeout=30s';
const poolOf = ({ url, poolSize, silenceMs, applicationName = 'quorate' }: Options): PoolConfig => ({
  connectionString: url,
  max: poolSize,
  idleTimeoutMillis: POOL_IDLE_MS,
  application_name: applicationName,
  options: `${IN_UTC} ${IDLE_TX_TIMEOUT}`,
  onConnect: endSilentConnections(silenceMs),
});
/** Each connection is checked, because a running process may reconnect to a database that has become a drill. */
const checkForDrill: NonNullable<PoolConfig['verify']> = (client, done) => {
  // The pool does not listen for errors during this hook. If the connection is lost, its next query fails.
  client.on('error', () => undefined);
  detectDrill(client).then(() => done(), done);
};
const namingOf = ({ prepares }: Options): { statementNameGenerator?: StatementNamer } =>
  prepares === true ? { statementNameGenerator: statementNames() } : {};
const transactionOptions = { maxWait: 10_000, timeout: 20_000 };
/** Prisma's other error formats capture a stack trace for every query, only to print source excerpts. */
const errorFormat = 'minimal';

/** The database client for role quorate_app, under row-level security. Only the tenant unit of work uses it. */
export class AppPrisma extends PrismaClient {
  /** Runs a query after a statement that sets up its transaction, on Prisma's connections but without Prisma. */
  readonly readAfter: <Row>(setup: Prisma.Sql, query: Prisma.Sql) => Promise<Row[]>;

  constructor(options: Options) {
    const naming = namingOf(options);
    // A little longer than a transaction waits, so that Prisma reports its own timeout.
    const connectionTimeoutMillis = transactionOptions.maxWait + 1_000;
    const pool = new Pool({ ...poolOf(options), connectionTimeoutMillis, pipeline: true });
    super({
      adapter: new PrismaPg(pool, { ...naming, disposeExternalPool: true }),
      transactionOptions,
      errorFormat,
    });
    // The pool discards an idle connection that fails. Prisma listens for that only once it has connected.
    pool.on('error', () => undefined);
    this.readAfter = (setup, query) => pipelinedRead(pool, setup, query, naming.statementNameGenerator);
  }
}

/**
 * The database client for role quorate_system, which sees all tenants. Only reconciles, the outbox relay, sweeps and
 * token lookup use it.
 */
export class SystemPrisma extends PrismaClient {
  constructor(options: Options) {
    const pool = new PoolWithReserve({ ...poolOf(options), verify: checkForDrill });
    const adapter = new PrismaPg(pool, { ...namingOf(options), disposeExternalPool: true });
    super({ adapter, transactionOptions, errorFormat });
  }

  /** Rejects if the database does not answer. */
  ping(): Promise<unknown> {
    return this.$queryRaw`SELECT 1`;
  }
}
