/** Output formats for `-o`: table, wide, JSON, YAML or names. */
import { usageError } from '../cli-error';
import type { Terminal } from '../terminal/terminal';
import { renderTable, type Column } from './render-table';
import type { Verbatim } from './plain-text';
import { yamlOf } from './yaml-text';

export const FORMATS = ['table', 'wide', 'json', 'yaml', 'name'] as const;
export type Format = (typeof FORMATS)[number];

export function formatOf(text: string | undefined): Format {
  const format = FORMATS.find((known) => known === (text ?? 'table'));
  if (format === undefined) {
    throw usageError(`unknown output format "${text ?? ''}"`, `use -o ${FORMATS.join('|')}`);
  }
  return format;
}

export interface Output {
  readonly terminal: Terminal;
  readonly format: Format;
  /** Takes the data that would be printed as JSON or YAML, to make it part of a larger document. */
  readonly collect?: (data: unknown) => void;
}

export interface Shape<T> {
  /** The prefix that `-o name` prints, such as `cluster` in `cluster/NAME`. */
  readonly noun: string;
  readonly name: (item: T) => string;
  readonly columns: readonly Column<T>[];
}

export interface ListShape<T> extends Shape<T> {
  readonly none: string;
}

export const isTable = (format: Format): boolean => format === 'table' || format === 'wide';

async function printData(terminal: Terminal, format: 'json' | 'yaml', data: unknown): Promise<void> {
  terminal.out(format === 'json' ? `${JSON.stringify(data, null, 2)}\n` : await yamlOf(data));
}

export async function printForPrograms({ terminal, format, collect }: Output, data: unknown): Promise<void> {
  if (collect !== undefined) {
    collect(data);
  } else if (format === 'json' || format === 'yaml') {
    await printData(terminal, format, data);
  }
}

/** Formats one item of a stream as a JSON line, a YAML document or a name. */
export async function documentOf<T>(format: Format, item: T, { noun, name }: Shape<T>): Promise<string> {
  switch (format) {
    case 'json':
      return `${JSON.stringify(item)}\n`;
    case 'yaml':
      return `---\n${await yamlOf(item)}`;
    default:
      return `${noun}/${name(item)}\n`;
  }
}

export const columnsOf = <T>(format: Format, { columns }: Shape<T>): readonly Column<T>[] =>
  columns.filter(({ wide }) => format === 'wide' || wide !== true);

/** Renders a table. `-o wide` shows every column and does not truncate lines. */
export function tableText<T>(
  terminal: Terminal,
  format: Format,
  items: readonly T[],
  shape: Shape<T>,
): string {
  const width = terminal.stdoutIsTty && format !== 'wide' ? terminal.columns : undefined;
  return renderTable(items, columnsOf(format, shape), width);
}

export async function printList<T>(
  { terminal, format }: Output,
  items: readonly T[],
  shape: ListShape<T>,
): Promise<void> {
  switch (format) {
    case 'table':
    case 'wide':
      if (items.length === 0) {
        terminal.err(`${shape.none}\n`); // the hint goes to stderr
      } else {
        terminal.out(tableText(terminal, format, items, shape));
      }
      break;
    case 'name':
      items.forEach((item) => terminal.out(`${shape.noun}/${shape.name(item)}\n`));
      break;
    case 'json':
    case 'yaml':
      return printData(terminal, format, { items });
  }
}

export function printOne<T>(
  output: Output,
  item: T,
  shape: Shape<T>,
  asText?: (item: T) => string | Verbatim,
): Promise<void> {
  const asTable = (): string => tableText(output.terminal, output.format, [item], shape);
  return printText(output, item, `${shape.noun}/${shape.name(item)}`, asText ?? asTable);
}

/** Prints an item that has a text instead of a table. `-o name` prints the label, such as `cluster/shop`. */
export function printText<T>(
  output: Output,
  item: T,
  label: string,
  asText: (item: T) => string | Verbatim,
): Promise<void> {
  if (isTable(output.format)) {
    output.terminal.out(asText(item));
  } else if (output.format === 'name') {
    output.terminal.out(`${label}\n`);
  }
  return printForPrograms(output, item);
}
