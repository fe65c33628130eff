/** Copies the comments of a template as it was written into the template that is printed from its spec. */
import {
  isMap,
  isNode,
  isScalar,
  isSeq,
  parseAllDocuments,
  parseDocument,
  type Document,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';

interface Commented {
  commentBefore?: string | null;
  comment?: string | null;
}

/** Characters that a terminal would interpret, or that YAML 1.1 takes for the end of the comment. */
const UNSAFE = /[^\n\t\P{Cc}]|[\p{Cf}\p{Zl}\p{Zp}]/gu;

/** The text of a patch, manifest or health check is content, which a comment would change. */
const CONTENT_KEYS = ['inline', 'job'];

/** Prints each document with the comments that it has in `written`. Those of removed fields are dropped. */
export function printWithComments(documents: readonly Document[], written: string): string[] {
  const parsed = written.includes('#') ? parseAllDocuments(written) : [];
  const sources = new Map(parsed.map((document) => [idOf(document), document]));
  return documents.map((document) => {
    const plain = document.toString({ lineWidth: 0 });
    const source = sources.get(idOf(document));
    if (source === undefined) {
      return plain;
    }
    copyComments(source, document);
    copyTree(source.contents, document.contents);
    const commented = document.toString({ lineWidth: 0 });
    // The blank line before a last comment can become part of a block scalar.
    return commented === plain || valueOf(commented) === valueOf(plain) ? commented : plain;
  });
}

const valueOf = (text: string): string => JSON.stringify(parseDocument(text).toJS());

function idOf(document: Document): string {
  const kind = document.get('kind');
  const isSingle = kind === 'Cluster' || kind === 'ControlPlane';
  return JSON.stringify([kind, isSingle ? null : (document.get('name') ?? 'workers')]).toLowerCase();
}

function copyComments({ commentBefore, comment }: Commented, to: Commented): void {
  to.commentBefore = commentBefore?.replace(UNSAFE, ' ') ?? null;
  to.comment = comment?.replace(UNSAFE, ' ') ?? null;
}

function copyTree(from: unknown, to: unknown): void {
  if (isNode(from) && isNode(to)) {
    copyComments(from, to);
  }
  if (isMap(from) && isMap(to)) {
    copyFields(from, to);
  } else if (isSeq(from) && isSeq(to)) {
    copyItems(from, to);
  }
}

function copyFields(from: YAMLMap, to: YAMLMap): void {
  const sources = new Map(from.items.map((pair) => [String(pair.key), pair]));
  for (const { key, value } of to.items) {
    const source = sources.get(String(key));
    copyTree(source?.key, key);
    if (!CONTENT_KEYS.includes(String(key))) {
      copyTree(source?.value, value);
    }
  }
}

function copyItems(from: YAMLSeq, to: YAMLSeq): void {
  const sources = new Map(from.items.map((item) => [nameOf(item), item]));
  to.items.forEach((item) => copyTree(sources.get(nameOf(item)), item));
}

/** A patch without a name is printed under the path of its file. */
function nameOf(item: unknown): unknown {
  if (isMap(item)) {
    return item.get('name') ?? item.get('file');
  }
  return isScalar(item) ? item.value : undefined;
}
