import { z } from 'zod';
import { DomainError } from '../../domain/shared/errors';
import type { DerivedKeys } from './derived-keys';

export const PageQuery = {
  pageSize: z.coerce
    .number()
    .int()
    .min(1)
    .max(1_000_000)
    .default(50)
    .transform((size) => Math.min(size, 500)),
  pageToken: z.string().max(2000).optional(),
};

/** The sort key of the last returned row. */
export type Cursor = readonly string[];

export interface PageRequest {
  readonly size: number;
  readonly after: Cursor | undefined;
}

export interface Page<T> {
  readonly items: readonly T[];
  /** The next page's cursor; absent at the end of the list. */
  readonly next?: Cursor;
}

export function pageOf<T extends z.ZodType>(
  item: T,
): z.ZodObject<{ items: z.ZodArray<T>; nextPageToken: z.ZodString }> {
  return z.strictObject({
    items: z.array(item),
    nextPageToken: z.string().describe('Empty at the end of the list.'),
  });
}

/** Drops the extra row that a repository reads to detect a next page. */
export function cutPage<T>(rows: readonly T[], size: number, cursor: (row: T) => Cursor): Page<T> {
  const items = rows.slice(0, size);
  const last = items.at(-1);
  return rows.length > size && last !== undefined ? { items, next: cursor(last) } : { items };
}

/** One request for a page of a list. */
export interface Paging {
  readonly request: PageRequest;
  /** The response for a page, each of whose rows is presented as one item or as several. */
  readonly answer: <Row, Item>(
    page: Page<Row>,
    present: (row: Row) => Item | readonly Item[],
  ) => { items: Item[]; nextPageToken: string };
}

/** Page tokens are signed, and valid only for the same tenant, list and filter. */
export class PageTokens {
  constructor(private readonly keys: DerivedKeys) {}

  open(
    scope: readonly unknown[],
    { pageSize: size, pageToken }: { readonly pageSize: number; readonly pageToken?: string | undefined },
  ): Paging {
    return {
      request: { size, after: this.read(scope, pageToken) },
      answer: ({ items, next }, present) => ({
        items: items.flatMap((row) => present(row)),
        nextPageToken: this.write(scope, next),
      }),
    };
  }

  /** No token stands for the start. */
  read(scope: readonly unknown[], token = ''): Cursor | undefined {
    if (token === '') {
      return undefined;
    }
    const [payload = '', mac = ''] = token.split('.');
    if (!this.keys.macFits('page-token', payload + JSON.stringify(scope), mac)) {
      throw new DomainError('invalid', 'PAGE_TOKEN_INVALID', '');
    }
    return JSON.parse(Buffer.from(payload, 'base64url').toString()) as string[];
  }

  /** An empty token stands for the end. */
  write(scope: readonly unknown[], next: Cursor | undefined): string {
    if (next === undefined) {
      return '';
    }
    const payload = Buffer.from(JSON.stringify(next)).toString('base64url');
    return `${payload}.${this.keys.mac('page-token', payload + JSON.stringify(scope))}`;
  }
}
