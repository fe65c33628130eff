/** Escapes `_` and `%`, because Prisma passes the search text to LIKE as a pattern. */
export const partOfName = (search: string): { contains: string; mode: 'insensitive' } => ({
  contains: search.replaceAll(/[\\%_]/g, String.raw`\$&`),
  mode: 'insensitive',
});
