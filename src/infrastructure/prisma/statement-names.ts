/** Names SQL statements, so that PostgreSQL parses and plans each one once per connection. */

/** Prepared statements are limited, because each takes memory in every connection that has run it. */
const MAX_STATEMENTS = 500;
/** Statements with more parameters are not prepared: they are `IN` lists and bulk inserts, whose text varies. */
const MAX_PARAMETERS = 24;

/** The returned function gives '' for a statement that is not worth keeping, which is PostgreSQL's unnamed statement. */
export function statementNames(): (query: {
  readonly sql: string;
  readonly args: readonly unknown[];
}) => string {
  const names = new Map<string, string>();
  return ({ sql, args }) => {
    if (args.length > 0 && args.length <= MAX_PARAMETERS && names.size < MAX_STATEMENTS && !names.has(sql)) {
      names.set(sql, `s${names.size}`);
    }
    return names.get(sql) ?? '';
  };
}
