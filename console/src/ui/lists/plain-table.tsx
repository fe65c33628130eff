import type { ReactNode } from 'react';
import { withLocalTimes } from '../time';
import classes from './plain-table.module.css';

export interface PlainTableProps<T> {
  readonly rows: readonly T[];
  readonly idOf: (row: T) => string;
  /** Cell renderers by column title. The first is the row header. */
  readonly cells: Readonly<Record<string, (row: T) => ReactNode>>;
  /** Row actions, shown in the last column. */
  readonly actions?: ((row: T) => ReactNode) | undefined;
}

/** A table for short lists. Use `DataTable` for long ones. */
export function PlainTable<T>({ rows, idOf, cells, actions }: PlainTableProps<T>) {
  const columns = Object.entries(cells);
  return (
    <table className={classes.table}>
      <thead>
        <tr>
          {columns.map(([title]) => (
            <th key={title}>{title}</th>
          ))}
          {actions && (
            <th>
              <span className="q-hidden">Actions</span>
            </th>
          )}
        </tr>
      </thead>
      <tbody>
        {rows.map((row) => (
          <tr key={idOf(row)}>
            {columns.map(([title, cell], index) =>
              index === 0 ? (
                <th key={title} scope="row">
                  {withLocalTimes(cell(row))}
                </th>
              ) : (
                <td key={title} data-title={title}>
                  {withLocalTimes(cell(row))}
                </td>
              ),
            )}
            {actions && <td className={classes.actions}>{actions(row)}</td>}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

export const Note = ({ children }: { children: ReactNode }) => (
  <span className={classes.note}>{withLocalTimes(children)}</span>
);
