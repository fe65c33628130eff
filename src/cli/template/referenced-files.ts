/**
 * Which files beside a template it names: `file:` of patches, manifests and health checks. The server decides what is
 * valid; here it only matters which files to send along.
 */
import { isAlias, isCollection, isMap, isScalar, isSeq, Lexer, parseAllDocuments, type Document } from 'yaml';

const PLACES = [['patches'], ['kubernetes', 'manifests'], ['kubernetes', 'healthchecks']] as const;

/** `./patches//a.yaml` -> `patches/a.yaml`; undefined for what is absolute or goes up more than `depth` folders. */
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

/** As the server has them: what it refuses for its size is not worth the minutes and the memory of a parser here. */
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

/** In order of appearance, normalized, without those outside the folder; nothing when the text is no YAML. */
export function referencedFiles(text: string, depth = 0): string[] {
  // Most templates name none, and parsing is most of what a large one costs here. Escapes could spell the word otherwise.
  if (!/file|\\[xuU]/.test(text) || isRefusedForSize(text)) {
    return [];
  }
  const documents = parseAllDocuments(text.replace(/^\uFEFF/, ''), { uniqueKeys: false, logLevel: 'silent' });
  const written = [...documents].flatMap((document) => PLACES.flatMap((path) => filesAt(document, path)));
  return [...new Set(written.map((name) => insidePath(name, depth)).filter((path) => path !== undefined))];
}

/** The cluster that a template is about, for the question before a deletion. */
export function clusterNameOf(text: string): string | undefined {
  const documents = [
    ...parseAllDocuments(text.replace(/^\uFEFF/, ''), { uniqueKeys: false, logLevel: 'silent' }),
  ];
  const names = documents
    .filter((document) => isMap(document.contents) && document.get('kind') === 'Cluster')
    .map((document) => document.get('name'));
  return names.length === 1 && typeof names[0] === 'string' ? names[0] : undefined;
}
