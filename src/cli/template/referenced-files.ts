/**
 * Finds the `file:` references of a template's patches, manifests and health checks, to upload them. The server does
 * the validation.
 */
import { isAlias, isCollection, isMap, isScalar, isSeq, Lexer, parseAllDocuments, type Document } from 'yaml';

const PLACES = [['patches'], ['kubernetes', 'manifests'], ['kubernetes', 'healthchecks']] as const;

/** Normalizes `./patches//a.yaml` to `patches/a.yaml`. Undefined if absolute or more than `depth` folders up. */
export function insidePath(written: string, depth = 0): string | undefined {
  if (/^(?:[/\\~]|[A-Za-z]:|[a-z][a-z0-9+.-]*:)/.test(written) || /[\\\0]/.test(written)) {
    return undefined;
  }
  const steps: string[] = [];
  let up = 0;
  for (const step of written.split('/')) {
    up += step === '..' && steps.pop() === undefined ? 1 : 0;
    if (step !== '' && step !== '.' && step !== '..') {
      steps.push(step);
    }
  }
  return steps.length === 0 || up > depth ? undefined : '../'.repeat(up) + steps.join('/');
}

function resolved(node: unknown, document: Document): unknown {
  return isAlias(node) ? node.resolve(document) : node;
}

function nodeAt(document: Document, path: readonly string[]): unknown {
  return path.reduce<unknown>((at, key) => {
    return isCollection(at) ? resolved(at.get(key, true), document) : undefined;
  }, document.contents);
}

function filesAt(document: Document, path: readonly string[]): string[] {
  const list = nodeAt(document, path);
  const items = isSeq(list) ? list.items.map((item) => resolved(item, document)) : [];
  return items.flatMap((item) => {
    const file = isMap(item) ? resolved(item.get('file', true), document) : undefined;
    return isScalar(file) && typeof file.value === 'string' ? [file.value] : [];
  });
}

/** The server's limit. A larger template would take minutes to parse here, only to be refused. */
const MAX_LEXEMES = 1_000_000;

function isRefusedForSize(text: string): boolean {
  let lexemes = 0;
  for (const _ of new Lexer().lex(text)) {
    lexemes += 1;
    if (lexemes > MAX_LEXEMES) {
      break;
    }
  }
  return lexemes > MAX_LEXEMES;
}

/** Lists normalized file references in order, except those outside the folder. Empty for invalid YAML. */
export function referencedFiles(text: string, depth = 0): string[] {
  // Skip the costly parse if the word `file` cannot occur, even through escapes. Most templates have no files.
  if (!/file|\\[xuU]/.test(text) || isRefusedForSize(text)) {
    return [];
  }
  const documents = parseAllDocuments(text.replace(/^\uFEFF/, ''), { uniqueKeys: false, logLevel: 'silent' });
  const written = [...documents].flatMap((document) => PLACES.flatMap((path) => filesAt(document, path)));
  return [...new Set(written.map((name) => insidePath(name, depth)).filter((path) => path !== undefined))];
}

/** Reads the template's cluster name, for the confirmation prompt before a deletion. */
export function clusterNameOf(text: string): string | undefined {
  const documents = [
    ...parseAllDocuments(text.replace(/^\uFEFF/, ''), { uniqueKeys: false, logLevel: 'silent' }),
  ];
  const names = documents
    .filter((document) => isMap(document.contents) && document.get('kind') === 'Cluster')
    .map((document) => document.get('name'));
  return names.length === 1 && typeof names[0] === 'string' ? names[0] : undefined;
}
