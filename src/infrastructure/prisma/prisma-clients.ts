/** The two database clients. The one that a class injects decides which tenants' rows it can see. */
import { PrismaPg } from '@prisma/adapter-pg';
import { PrismaClient } from '../../generated/prisma/client';
import { endSilentConnections, POOL_IDLE_MS } from './end-silent-connections';
import { statementNames } from './statement-names';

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
const adapter = ({ url, poolSize, silenceMs, prepares, applicationName = 'quorate' }: Options) =>
  new PrismaPg(
    {
      connectionString: url,
      max: poolSize,
      idleTimeoutMillis: POOL_IDLE_MS,
      application_name: applicationName,
      options: `${IN_UTC} ${IDLE_TX_TIMEOUT}`,
      onConnect: endSilentConnections(silenceMs),
    },
    prepares === true ? { statementNameGenerator: statementNames() } : {},
  );
const transactionOptions = { maxWait: 10_000, timeout: 20_000 };
/** Prisma's other error formats capture a stack trace for every query, only to print source excerpts. */
const errorFormat = 'minimal';

/** The database client for role quorate_app, under row-level security. Only tenant transactions use it. */
export class AppPrisma extends PrismaClient {
  constructor(options: Options) {
    super({ adapter: adapter(options), transactionOptions, errorFormat });
  }
}

/**
 * The database client for role quorate_system, which sees all tenants. Only reconciles, the outbox relay, sweeps and
 * token lookup use it.
 */
export class SystemPrisma extends PrismaClient {
  constructor(options: Options) {
    super({ adapter: adapter(options), transactionOptions, errorFormat });
  }
}
