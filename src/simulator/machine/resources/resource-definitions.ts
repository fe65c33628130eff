/** The resource definitions that `talosctl get` reads first: types, aliases and print columns. */
import { BinaryWriter } from '@bufbuild/protobuf/wire';
import type { Machine } from '../machine-environment';

export function defineResource([type, { namespace, columns = {} }]: [string, ResourceType]): ResourceView {
  const [plural = '', ...domain] = type.split('.');
  const displayType = singularOf(plural);
  const capitals = plural.replace(/[^A-Z]/g, '').toLowerCase();
  const aliases = [displayType.toLowerCase(), ...(capitals.length > 1 ? [capitals, `${capitals}s`] : [])];
  const lower = plural.toLowerCase();
  const allAliases = [
    lower,
    ...domain.map((_, n) => [lower, ...domain.slice(0, n + 1)].join('.')),
    ...aliases,
  ];
  const printColumns = Object.entries(columns).map(([name, jsonPath]) => ({ name, jsonPath }));

  const writer = new BinaryWriter();
  const texts = (field: number, values: readonly string[]): void =>
    values.forEach((value) => writer.uint32((field << 3) | 2).string(value));
  texts(1, [type]);
  texts(2, [displayType]);
  texts(3, [namespace]);
  texts(4, aliases);
  texts(5, allAliases);
  for (const { name, jsonPath } of printColumns) {
    writer.uint32((6 << 3) | 2).fork();
    texts(1, [name]);
    texts(2, [jsonPath]);
    writer.join();
  }
  return {
    id: type.toLowerCase(),
    spec: { type, displayType, defaultNamespace: namespace, aliases, allAliases, printColumns },
    proto: writer.finish(),
  };
}

const singularOf = (plural: string): string =>
  plural
    .replace(/ies$/, 'y')
    .replace(/uses$/, 'us')
    .replace(/(?<!u)s$/, '');

export interface ResourceView {
  readonly id: string;
  readonly spec: unknown;
  readonly proto?: Uint8Array;
}

export interface ResourceType {
  readonly namespace: string;
  readonly sensitive?: boolean;
  /** The first Talos minor with this resource type. */
  readonly since?: number;
  /** The columns of `talosctl get`: a JSONPath into the spec for each title. */
  readonly columns?: Readonly<Record<string, string>>;
  readonly view: (machine: Machine) => Promise<ResourceView[]>;
}
