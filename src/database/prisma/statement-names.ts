/** Names SQL statements, so that PostgreSQL parses and plans each one once per connection. */

/** The number of prepared statements is limited, because each takes memory in every connection that has run it. */
const MAX_STATEMENTS = 500;
/** Statements with more parameters than this are not prepared: they are `IN` lists and bulk inserts, whose text varies. */
const MAX_PARAMETERS = 24;

/** Text without parameters may hold several commands, which cannot be prepared. */
const ONE_QUERY = /^\s*(SELECT|WITH)\b[^;]*$/;

export type StatementNamer = (query: { readonly sql: string; readonly args: readonly unknown[] }) => string;

/** Returns a function that names SQL statements. It gives '', PostgreSQL's unnamed statement, to those not worth keeping. */
export function statementNames(): StatementNamer {
  const names = new Map<string, string>();
  return ({ sql, args }) => {
    const mayPrepare = (): boolean =>
      args.length === 0 ? ONE_QUERY.test(sql) : args.length <= MAX_PARAMETERS;
    if (!names.has(sql) && names.size < MAX_STATEMENTS && mayPrepare()) {
      names.set(sql, `s${names.size}`);
    }
    return names.get(sql) ?? '';
  };
}
