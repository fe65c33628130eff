/** Reads and writes form fields directly in the YAML text. */
import { isCollection, isMap, isScalar, isSeq, parseAllDocuments, type Document } from 'yaml';

export interface Place {
  readonly kind: 'Cluster' | 'ControlPlane' | 'Workers';
  /** The index among the template's documents of this kind. */
  readonly index?: number;
  readonly path: readonly string[];
}

const documents = (text: string): Document[] => {
  const found = parseAllDocuments(text);
  return Array.isArray(found) ? (found as Document[]) : [];
};

let lastRead: { readonly text: string; readonly all: readonly Document[] } | undefined;

/** A form reads dozens of fields from one text at each keystroke, so they share its documents. Do not change them. */
function sharedDocuments(text: string): readonly Document[] {
  if (lastRead?.text !== text) {
    lastRead = { text, all: documents(text) };
  }
  return lastRead.all;
}

const pick = (all: readonly Document[], { kind, index = 0 }: Place): Document | undefined =>
  all.filter((one) => isCollection(one.contents) && one.get('kind') === kind)[index];

const find = (text: string, place: Place): Document | undefined => pick(sharedDocuments(text), place);

/** Returns a template field's value as it is written; undefined unless it is a scalar with a value. */
export function readField(text: string, place: Place): string | undefined {
  const node = find(text, place)?.getIn(place.path, true);
  return isScalar(node) && node.value !== null ? node.source : undefined;
}

export const hasField = (text: string, place: Place): boolean =>
  find(text, place)?.hasIn(place.path) === true;

/** Quotes any text that YAML could read as something else, such as `01`, `1.` or `no`. */
const scalarOf = (value: string | number): string =>
  typeof value === 'string' && /^(?!(y|n|yes|no|on|off|true|false|null)$)[a-z][\w.-]*$/i.test(value)
    ? value
    : JSON.stringify(value);

/** Writes a template field, preserving comments, key order and indentation. */
export function writeField(text: string, place: Place, value: string | number): string {
  const node = find(text, place)?.getIn(place.path, true);
  return isScalar(node) && node.range && node.value !== null
    ? text.slice(0, node.range[0]) + scalarOf(value) + text.slice(node.range[1])
    : writeValue(text, place, value);
}

/** Writes any value, with the mappings above it. Undefined removes the field, and the mappings that this leaves empty. */
export function writeValue(text: string, place: Place, value: unknown): string {
  const all = documents(text);
  const document = pick(all, place);
  if (document === undefined || all.some(({ errors }) => errors.length > 0)) {
    return text;
  }
  const parents = place.path.slice(1).map((_, index) => place.path.slice(0, index + 1));
  for (const parent of parents.filter((path) => !isMap(document.getIn(path)))) {
    document.setIn(parent, document.createNode({}));
  }
  if (value === undefined) {
    document.deleteIn(place.path);
  } else {
    document.setIn(place.path, document.createNode(value));
  }
  for (const parent of parents.reverse()) {
    const node = document.getIn(parent);
    if (isMap(node) && node.items.length === 0) {
      document.deleteIn(parent);
    }
  }
  return all.map((one) => one.toString({ lineWidth: 0 })).join('');
}

export function readList(text: string, place: Place): string[] {
  const list = find(text, place)?.getIn(place.path);
  return isSeq(list) ? list.toJSON().map(String) : [];
}

/** An empty list removes the field. */
export const writeList = (text: string, place: Place, values: readonly string[]): string =>
  writeValue(text, place, values.length === 0 ? undefined : values);

/** The names of the Workers documents, in their order. */
export const poolNames = (text: string): readonly string[] =>
  sharedDocuments(text)
    .filter((one) => isCollection(one.contents) && one.get('kind') === 'Workers')
    .map((_, index) => readField(text, { kind: 'Workers', index, path: ['name'] }) ?? 'workers');

export const addWorkers = (text: string, name: string, machineClass: string, size: number): string =>
  `${text.trimEnd()}\n---\nkind: Workers\nname: ${name}\nmachineClass:\n  name: ${scalarOf(machineClass)}\n  size: ${size}\n`;

/** Removes a Workers document, and leaves the text of the others as it is. */
export function removeWorkers(text: string, index: number): string {
  const range = find(text, { kind: 'Workers', index, path: [] })?.range;
  return range ? text.slice(0, range[0]) + text.slice(range[2]) : text;
}

export function readMap(text: string, place: Place): Record<string, string> {
  const map = find(text, place)?.getIn(place.path);
  return isMap(map) ? (map.toJSON() as Record<string, string>) : {};
}

/** A template that names only the minor version gets automatic patches. */
export const minorName = (version: string): string => `v${version.replace(/^v/, '').split('.', 2).join('.')}`;
