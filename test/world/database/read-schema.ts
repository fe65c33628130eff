/** The models of prisma/schema.prisma, as far as a database in memory needs them: columns, their defaults, what is unique. */
import { readFileSync } from 'node:fs';
import path from 'node:path';

export interface Column {
  readonly name: string;
  readonly isJson: boolean;
  /** The default value; undefined if the column is required. */
  readonly initial: (() => unknown) | undefined;
}

export interface Model {
  /** As the client calls it: `machineSet`. */
  readonly name: string;
  readonly columns: readonly Column[];
  readonly keys: readonly (readonly string[])[];
}

const MODEL = /^model (\w+) \{\n([\s\S]*?)^\}/gm;
const COLUMN = /^ {2}(\w+) +(\w+)(\??)(.*)$/gm;
const KEYS = /^ {2}@@(?:id|unique)\(\[([\w, ]+)\]/gm;
const DEFAULT = /@default\(((?:[^()]|\(\))*)\)/;

export function readSchema(nextNumber: () => bigint): readonly Model[] {
  const text = readFileSync(path.join(__dirname, '../../../prisma/schema.prisma'), 'utf8');
  return [...text.matchAll(MODEL)].map(([, name = '', body = '']) => ({
    name: `${name.charAt(0).toLowerCase()}${name.slice(1)}`,
    columns: [...body.matchAll(COLUMN)].map(([, column = '', type = '', optional, rest = '']) => ({
      name: column,
      isJson: type === 'Json',
      initial: initialOf(type, DEFAULT.exec(rest)?.[1], optional === '?', nextNumber),
    })),
    keys: [
      ...[...body.matchAll(COLUMN)]
        .filter(([, , , , rest = '']) => /@(id|unique)\b/.test(rest))
        .map(([, column = '']) => [column]),
      ...[...body.matchAll(KEYS)].map(([, list = '']) => list.split(', ')),
    ],
  }));
}

function initialOf(
  type: string,
  written: string | undefined,
  isOptional: boolean,
  nextNumber: () => bigint,
): Column['initial'] {
  switch (written) {
    case undefined:
      return isOptional ? () => null : undefined;
    case 'now()':
      return () => new Date();
    case 'autoincrement()':
      return nextNumber;
    default: {
      const value = JSON.parse(written) as unknown;
      if (type === 'BigInt') {
        return () => BigInt(value as number);
      }
      return type === 'Json' ? () => JSON.parse(value as string) as unknown : () => value;
    }
  }
}
