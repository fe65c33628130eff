/** Evaluates a Prisma `where` on a row. Unsupported operators throw. */

/** The original class, from before the virtual clock replaced it. */
const RealDate = Date;

export type Row = Readonly<Record<string, unknown>>;
export type Where = Readonly<Record<string, unknown>>;

export function matches(row: Row, where: Where | undefined): boolean {
  for (const key in where) {
    const wanted = where[key];
    if (wanted === undefined) {
      continue;
    }
    const isMet =
      key === 'OR'
        ? (wanted as Where[]).some((one) => matches(row, one))
        : key in row
          ? meets(row[key], wanted)
          : // `tenantId_id: {tenantId, id}`
            isCompound(key, wanted) && matches(row, wanted);
    if (!isMet) {
      return false;
    }
  }
  return true;
}

function isCompound(key: string, wanted: unknown): wanted is Where {
  if (typeof wanted === 'object' && wanted !== null && Object.keys(wanted).join('_') === key) {
    return true;
  }
  throw new Error(`the in-memory database has no column ${key}`);
}

function meets(value: unknown, wanted: unknown): boolean {
  if (typeof wanted === 'string') {
    return value === wanted;
  }
  if (wanted === null || typeof wanted !== 'object' || wanted instanceof RealDate) {
    return compare(value, wanted) === 0;
  }
  return Object.entries(wanted).every(([operator, operand]) => holds(value, operator, operand));
}

/** As SQL: nothing but IS NULL holds for null. */
function holds(value: unknown, operator: string, operand: unknown): boolean {
  if (operator === 'not') {
    return operand === null ? value !== null : value !== null && compare(value, operand) !== 0;
  }
  if (operator === 'notIn') {
    return (operand as unknown[]).every((one) => compare(value, one) !== 0);
  }
  if (operator === 'in') {
    return (operand as unknown[]).some((one) => compare(value, one) === 0);
  }
  const order = value === null ? NaN : compare(value, operand);
  switch (operator) {
    case 'gte':
      return order >= 0;
    case 'gt':
      return order > 0;
    case 'lte':
      return order <= 0;
    case 'lt':
      return order < 0;
    default:
      throw new Error(`the in-memory database does not know the operator ${operator}`);
  }
}

/** 0: equal; NaN: not comparable. */
export function compare(a: unknown, b: unknown): number {
  const x = plain(a);
  const y = plain(b);
  return x === y ? 0 : x === null || y === null ? NaN : x < y ? -1 : 1;
}

const plain = (value: unknown): string | number | bigint | null =>
  value instanceof RealDate ? value.getTime() : (value as string | number | bigint | null);
