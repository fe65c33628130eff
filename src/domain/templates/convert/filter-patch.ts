/** Visits the fields of a patch, and removes those that a judge objects to. */
import { isMap, isNode, isSeq, Pair, type Document, type YAMLMap } from 'yaml';
import { parsePointer } from '../../machine-config/merge/json-pointer';
import { textOfNode, withItems } from './editable-yaml';

export interface PatchField {
  /** Dotted, without list indexes. It starts with the document's kind, except in v1alpha1. */
  readonly path: string;
  /** Plain data, whose scalars are all strings. */
  readonly value: unknown;
  /** A scalar, an empty collection or a list's item. The judge is not asked about what it contains. */
  readonly isLeaf: boolean;
  readonly isItem: boolean;
  /** The `name` of its document; empty if that has none. */
  readonly name: string;
}

/** Returns why a field goes. Otherwise it is asked about the fields and items below it. */
export type Judge = (field: PatchField) => string | undefined;

export interface Objection {
  readonly path: string;
  readonly why: string;
}

export interface Filtered {
  readonly kept: Document[];
  readonly objections: Objection[];
}

const IDENTITY = ['apiVersion', 'kind', 'name', 'version'];

const plain = (node: unknown): unknown => (isNode(node) ? node.toJSON() : node);

class DocumentFilter {
  readonly objections: Objection[] = [];

  constructor(
    private readonly judge: Judge,
    private readonly name: string,
  ) {}

  objects(path: string, node: unknown, isLeaf: boolean, isItem = false): boolean {
    const why = this.judge({ path, value: plain(node), isLeaf, isItem, name: this.name });
    this.objections.push(...(why === undefined ? [] : [{ path, why }]));
    return why !== undefined;
  }

  /** Returns what remains of the node; undefined if nothing does. */
  filter(node: unknown, path: string): unknown {
    const isLeaf = !(isMap(node) || isSeq(node)) || node.items.length === 0;
    if (this.objects(path, node, isLeaf)) {
      return undefined;
    }
    if (isSeq(node) && !isLeaf) {
      const items = node.items.filter((item) => !this.objects(path, item, true, true));
      return items.length === 0 ? undefined : withItems(node, items);
    }
    return isMap(node) && !isLeaf ? this.filterMap(node, path, []) : node;
  }

  filterMap(map: YAMLMap, path: string, identity: readonly string[]): YAMLMap | undefined {
    const isIdentity = ({ key }: Pair): boolean => identity.includes(textOfNode(key));
    const pairs = map.items.flatMap((pair) => {
      if (isIdentity(pair)) {
        return [pair];
      }
      const key = textOfNode(pair.key);
      const value = this.filter(pair.value, path === '' ? key : `${path}.${key}`);
      return value === undefined ? [] : [new Pair(pair.key, value)];
    });
    return pairs.length < map.items.length && pairs.every(isIdentity) ? undefined : withItems(map, pairs);
  }

  /** A JSON6902 operation stays or goes as a whole. */
  keepsOperation(operation: unknown): boolean {
    if (!isMap(operation)) {
      return true;
    }
    const steps = parsePointer(textOfNode(operation.get('path'))) ?? [];
    const path = steps.filter((step) => !/^(-|\d+)$/.test(step)).join('.');
    const before = this.objections.length;
    this.filter(operation.get('value', true) ?? textOfNode(operation.get('op')), path);
    return this.objections.length === before;
  }

  filterRoot(root: unknown): unknown {
    if (isSeq(root)) {
      const operations = root.items.filter((operation) => this.keepsOperation(operation));
      return operations.length === 0 ? undefined : withItems(root, operations);
    }
    if (!isMap(root)) {
      return root;
    }
    const kind = textOfNode(root.get('kind'));
    return kind !== '' && this.objects(kind, root, false) ? undefined : this.filterMap(root, kind, IDENTITY);
  }
}

export function filterPatch(documents: readonly Document[], judge: Judge): Filtered {
  const found = new Map<string, Objection>();
  const kept = documents.flatMap((document) => {
    const root = document.contents;
    const filter = new DocumentFilter(judge, isMap(root) ? textOfNode(root.get('name')) : '');
    const contents = filter.filterRoot(root);
    filter.objections.forEach((one) => found.set(`${one.path} ${one.why}`, one));
    return contents === undefined ? [] : [Object.assign(document.clone(), { contents })];
  });
  return { kept, objections: [...found.values()] };
}

/** Lists every field of a patch, each before those below it. */
export function listFields(documents: readonly Document[]): PatchField[] {
  const fields: PatchField[] = [];
  filterPatch(documents, (field) => void fields.push(field));
  return fields;
}
