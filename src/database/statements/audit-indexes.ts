/**
 * The indexes for the audit log's filters. They are in no migration, because a migration is a transaction, and building an
 * index in one would hold up every audited request. Queries work without them, only more slowly.
 */

export type IndexedColumn = 'actor' | 'action' | 'object';

/** A B-tree refuses a long key, and stored rows have no limit. A query must repeat this condition to use the index. */
export const isIndexed = (column: IndexedColumn): string => `octet_length(${column}) <= 2000`;

/**
 * An index is known by its name alone, so a changed definition needs a new one. Each has a condition, because Prisma would
 * report any other as drift from its schema.
 */
const INDEXES: Readonly<Record<string, string>> = {
  audit_events_by_actor: `(tenant_id, actor, seq) WHERE ${isIndexed('actor')}`,
  audit_events_by_action: `(tenant_id, action, seq) WHERE ${isIndexed('action')}`,
  audit_events_by_object: `(tenant_id, object, seq) WHERE ${isIndexed('object')}`,
  audit_events_by_outcome: `(tenant_id, outcome, seq) WHERE outcome <> 'allowed'`,
  audit_events_by_time: `(tenant_id, at, seq) WHERE at IS NOT NULL`,
  // Skips the entries after a period without reading their rows, and needs no sort however long the period is.
  audit_events_in_order: `(tenant_id, seq, at) WHERE at IS NOT NULL`,
  audit_events_of_sessions: `(tenant_id, seq) WHERE detail ? 'session'`,
};

/** A session of the schema's owner. */
interface Session {
  query(statement: string): Promise<{ rows: { name?: string }[] }>;
}

interface BuildOptions {
  /** Lets servers write meanwhile. PostgreSQL allows that only outside a transaction. */
  readonly isConcurrent: boolean;
  readonly say?: ((message: string) => void) | undefined;
}

/** Builds the indexes that are missing, and replaces those that an interrupted build has left invalid. */
export async function buildAuditIndexes(
  session: Session,
  { isConcurrent, say }: BuildOptions,
): Promise<void> {
  const { rows } = await session.query(
    `SELECT c.relname AS name FROM pg_index i JOIN pg_class c ON c.oid = i.indexrelid
     WHERE i.indrelid = 'audit_events'::regclass AND i.indisvalid`,
  );
  const missing = Object.entries(INDEXES).filter(([wanted]) => !rows.some(({ name }) => name === wanted));
  const mode = isConcurrent ? 'CONCURRENTLY' : '';
  for (const [name, definition] of missing) {
    say?.(`building index ${name}`);
    await session.query(`DROP INDEX ${mode} IF EXISTS ${name}`);
    await session.query(`CREATE INDEX ${mode} ${name} ON audit_events ${definition}`);
  }
}
