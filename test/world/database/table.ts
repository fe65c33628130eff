/** One table in memory, with the calls of Prisma's client that the adapters of the reconciler use. Rows are never changed, only replaced. */
import { Prisma } from '../../../src/generated/prisma/client';
import { compare, matches, type Row, type Where } from './match-row';
import type { Model } from './read-schema';

interface Query {
  readonly where?: Where;
  readonly orderBy?: Where | readonly Where[];
  readonly take?: number;
  readonly distinct?: readonly string[];
  /** All columns are given anyway. */
  readonly select?: unknown;
}

type Data = Readonly<Record<string, unknown>>;

export class Table {
  rows: readonly Row[] = [];
  private readonly json: ReadonlyMap<string, boolean>;

  constructor(
    readonly model: Model,
    /** Before a change, so that a transaction can be undone. */
    private readonly keep: (table: Table, rows: readonly Row[]) => void,
  ) {
    this.json = new Map(model.columns.map(({ name, isJson }) => [name, isJson]));
  }

  find({ where, orderBy, take, distinct = [], select: _select, ...unknown }: Query): Row[] {
    if (Object.keys(unknown).length > 0) {
      throw new Error(`the in-memory database does not know ${Object.keys(unknown).join()} of a query`);
    }
    let found = this.rows.filter((row) => matches(row, where));
    if (orderBy !== undefined) {
      const orders = [orderBy].flat().flatMap((one) => Object.entries(one));
      found = found.sort((a, b) => {
        for (const [column, direction] of orders) {
          const order = compare(a[column], b[column]);
          if (order !== 0) {
            return direction === 'desc' ? -order : order;
          }
        }
        return 0;
      });
    }
    for (const column of distinct) {
      const seen = new Set<unknown>();
      found = found.filter((row) => !seen.has(row[column]) && seen.add(row[column]));
    }
    return take === undefined ? found : found.slice(0, take);
  }

  insert(data: Data): Row {
    const row: Record<string, unknown> = {};
    for (const { name, isJson, initial } of this.model.columns) {
      const given = data[name];
      if (given === undefined && initial === undefined) {
        throw new Error(`a ${this.model.name} needs ${name}`);
      }
      row[name] = given === undefined ? initial?.() : stored(given, isJson);
    }
    this.refuseTwin(row);
    this.put([...this.rows, row]);
    return row;
  }

  change(where: Where | undefined, data: Data): Row[] {
    const changed: Row[] = [];
    const rows = this.rows.map((row) => {
      if (!matches(row, where)) {
        return row;
      }
      const next: Record<string, unknown> = { ...row };
      for (const name in data) {
        const given = data[name];
        if (given !== undefined) {
          const isJson = this.isJson(name);
          next[name] =
            isIncrement(given) && !isJson
              ? added(row[name], given.increment)
              : stored(given, isJson, row[name]);
        }
      }
      changed.push(next);
      return next;
    });
    if (changed.length > 0) {
      // Work takes no time on the virtual clock, so only their order tells which event was written last.
      const isLog = this.model.name === 'event';
      this.put(isLog ? [...rows.filter((row) => !changed.includes(row)), ...changed] : rows);
    }
    return changed;
  }

  remove(where: Where | undefined): Row[] {
    const gone = this.rows.filter((row) => matches(row, where));
    if (gone.length > 0) {
      this.put(this.rows.filter((row) => !gone.includes(row)));
    }
    return gone;
  }

  private isJson(name: string): boolean {
    const isJson = this.json.get(name);
    if (isJson === undefined) {
      throw new Error(`a ${this.model.name} has no ${name}`);
    }
    return isJson;
  }

  private put(rows: readonly Row[]): void {
    this.keep(this, this.rows);
    this.rows = rows;
  }

  private refuseTwin(row: Row): void {
    for (const key of this.model.keys) {
      const isTwin = (other: Row): boolean =>
        key.every((column) => row[column] !== null && compare(row[column], other[column]) === 0);
      if (this.rows.some(isTwin)) {
        throw new Error(`there is a ${this.model.name} with this ${key.join(' and ')}`);
      }
    }
  }
}

const isIncrement = (value: unknown): value is { increment: number } =>
  typeof value === 'object' && value !== null && 'increment' in value;

const added = (value: unknown, by: number): unknown =>
  typeof value === 'bigint' ? value + BigInt(by) : (value as number) + by;

/** The text from which each stored JSON value was parsed. */
const texts = new WeakMap<object, string>();

/** JSON comes back as JSON: without undefined, and with texts for dates. An unchanged value stays the same object. */
function stored(value: unknown, isJson: boolean, before?: unknown): unknown {
  if (value === Prisma.DbNull || value === null) {
    return null;
  }
  if (!isJson) {
    return value;
  }
  const text = JSON.stringify(value);
  if (before instanceof Object && texts.get(before) === text) {
    return before;
  }
  const parsed = JSON.parse(text) as unknown;
  if (parsed instanceof Object) {
    texts.set(parsed, text);
  }
  return parsed;
}
