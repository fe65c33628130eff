/** A virtualized table that scrolls with the page. */
import { UnstyledButton } from '@mantine/core';
import { useEffect, useRef, type KeyboardEvent, type ReactNode } from 'react';
import { usePreferences } from '../../theme/preferences';
import { type ListQuery, Listing } from './listing';
import { useRowsInView } from './rows-in-view';
import { withLocalTimes } from '../time';
import classes from './data-table.module.css';

export interface Column<T> {
  readonly title: string;
  /** CSS width. Defaults to the remaining space. */
  readonly width?: string;
  readonly cell: (row: T) => ReactNode;
  readonly order?: string;
  /** Minimum viewport that shows the column: `some` is a tablet, `much` a laptop. */
  readonly room?: 'some' | 'much' | 'most';
}

interface DataTableProps<T> {
  readonly caption: string;
  readonly columns: readonly Column<T>[];
  readonly query: ListQuery<T>;
  readonly empty: ReactNode;
  readonly idOf: (row: T) => string;
  /** Total row count, including rows not loaded yet. */
  readonly total?: number | undefined;
  readonly order?: { readonly by: string; readonly set: (by: string) => void };
  /** Scrolls horizontally on narrow screens. */
  readonly isWide?: boolean;
}

const HEIGHT = { comfortable: 44, compact: 32 };

export function DataTable<T>(props: DataTableProps<T>) {
  return (
    <Listing query={props.query} empty={props.empty} more={null}>
      {(rows) => <Rows {...props} rows={rows} />}
    </Listing>
  );
}

function Rows<T>(props: DataTableProps<T> & { rows: readonly T[] }) {
  const { caption, columns, rows, idOf, total, order, isWide = false, query } = props;
  const { hasNextPage, isFetching, error, fetchNextPage } = query;
  const { density } = usePreferences();
  const body = useRef<HTMLTableSectionElement>(null);
  const height = HEIGHT[density];
  const { first, end } = useRowsInView(body, height, rows.length);
  // Paging stops after an error, whose notice has a retry button.
  const needsMore = end >= rows.length - 10 && hasNextPage === true && isFetching !== true && error === null;
  useEffect(() => {
    if (needsMore) {
      fetchNextPage?.();
    }
  }, [needsMore, rows.length, fetchNextPage]);

  const table = (
    <table className={classes.table} aria-rowcount={(total ?? rows.length) + 1} onKeyDown={stepThroughRows}>
      <caption className="q-hidden">{caption}</caption>
      <colgroup>
        {columns.map(({ title, width, room }) => (
          <col key={title} style={{ width }} data-room={room} />
        ))}
      </colgroup>
      <thead>
        <tr aria-rowindex={1}>
          {columns.map((column) => (
            <Heading key={column.title} column={column} order={order} />
          ))}
        </tr>
      </thead>
      <tbody ref={body}>
        <Gap height={first * height} />
        {rows.slice(first, end).map((row, index) => (
          <tr key={idOf(row)} aria-rowindex={first + index + 2}>
            {columns.map(({ title, cell, room }) => {
              const content = withLocalTimes(cell(row));
              return (
                // Shows truncated text on hover.
                <td key={title} data-room={room} title={typeof content === 'string' ? content : undefined}>
                  {content}
                </td>
              );
            })}
          </tr>
        ))}
        <Gap height={(rows.length - end) * height} />
      </tbody>
    </table>
  );
  return isWide ? (
    <div className={classes.wide} role="group" aria-label={caption} tabIndex={0}>
      {table}
    </div>
  ) : (
    table
  );
}

const Gap = ({ height }: { height: number }) =>
  height > 0 ? (
    <tr aria-hidden className={classes.gap}>
      <td style={{ height }} />
    </tr>
  ) : null;

function Heading<T>({
  column: { title, order: key, room },
  order,
}: {
  column: Column<T>;
  order: DataTableProps<T>['order'];
}) {
  if (key === undefined || order === undefined) {
    return <th data-room={room}>{title}</th>;
  }
  const sorted = order.by === key ? 'ascending' : order.by === `-${key}` ? 'descending' : 'none';
  return (
    <th aria-sort={sorted} data-room={room}>
      <UnstyledButton
        className={classes.order}
        onClick={() => order.set(sorted === 'ascending' ? `-${key}` : key)}
      >
        {title}
        <span aria-hidden>{{ ascending: '↑', descending: '↓', none: '' }[sorted]}</span>
      </UnstyledButton>
    </th>
  );
}

/** Moves focus between rows with j, k and the arrow keys. */
function stepThroughRows(event: KeyboardEvent<HTMLTableElement>): void {
  const step = { j: 1, ArrowDown: 1, k: -1, ArrowUp: -1 }[event.key];
  const link = document.activeElement?.closest('tbody tr')?.querySelector<HTMLElement>('a');
  if (step === undefined || !link || link !== document.activeElement) {
    return;
  }
  const links = [...event.currentTarget.querySelectorAll<HTMLElement>('tbody tr td:first-child a')];
  const next = links[links.indexOf(link) + step];
  if (next !== undefined) {
    event.preventDefault();
    next.focus();
    next.scrollIntoView({ block: 'nearest' });
  }
}
