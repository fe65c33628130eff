/** Parses untrusted YAML within size limits, and reports each error with its position and fix. */
import { Composer, LineCounter, type Document, type YAMLError } from 'yaml';
import { TEMPLATING_REMEDY, TreeBuilder } from './build-yaml-tree';
import type { Report } from './report';
import {
  checkExpandedSize,
  checkTextSize,
  MAX_DEPTH,
  MAX_LEXEMES,
  parseBounded,
  tooLarge,
} from './yaml-limits';
import type { Place, YamlNode } from './yaml-tree';

export interface YamlSource {
  readonly text: string;
  readonly file: string;
  /** The text's offset in an enclosing file, added to every position. */
  readonly shift?: { readonly lines: number; readonly columns: number };
}

/** Returns the parsed documents and adds errors to the report. Returns none after a syntax error. */
export function readYaml(source: YamlSource, report: Report): readonly YamlNode[] {
  const text = normalize(source.text);
  const at = (line: number, column: number): Place => shifted(source, line, column);
  const size = checkTextSize(text);
  if (size !== undefined) {
    report.refuse(at(1, 1), { path: '', ...size });
    return [];
  }
  const counter = new LineCounter();
  const place = (offset: number): Place => {
    const { line, col } = counter.linePos(offset);
    return at(Math.max(1, line), Math.max(1, col));
  };
  const parsed = parseBounded(text, counter.addNewLine);
  if ('tooManyParts' in parsed) {
    report.refuse(at(1, 1), { path: '', ...tooLarge(`The YAML has more than ${MAX_LEXEMES} tokens.`) });
    return [];
  }
  if ('tooDeepAt' in parsed) {
    const reason = `Values nest deeper than ${MAX_DEPTH} levels.`;
    const fault = { path: '', code: 'YAML_DEPTH', reason, remedy: 'Flatten the structure.' };
    // Compute the position from the text: the line counter may not have run.
    report.refuse(placeOf(text, parsed.tooDeepAt, at), fault);
    return [];
  }
  const composer = new Composer({ schema: 'failsafe', uniqueKeys: false, version: '1.2' });
  const documents = [...composer.compose(parsed.tokens, true, text.length)];
  const broken = documents.flatMap((document) => [...document.errors, ...document.warnings]);
  if (broken.length > 0) {
    reportSyntax(broken, { text, place, report });
    return [];
  }
  return buildDocuments(documents, place, report);
}

/** Reads new input: like `readYaml`, but the size limit also applies once aliases are expanded. */
export function admitYaml(source: YamlSource, report: Report): readonly YamlNode[] {
  const before = report.aliasCharacters;
  const nodes = readYaml(source, report);
  const size = checkExpandedSize(source.text, report.aliasCharacters - before);
  if (size !== undefined) {
    report.refuse(shifted(source, 1, 1), { path: '', ...size });
  }
  return size === undefined ? nodes : [];
}

function buildDocuments(
  documents: readonly Document[],
  place: (offset: number) => Place,
  report: Report,
): readonly YamlNode[] {
  const nodes: YamlNode[] = [];
  for (const document of documents) {
    const builder = new TreeBuilder(place, report);
    nodes.push(builder.build(document.contents, document.range?.[0] ?? 0));
    if (builder.overrun) {
      return [];
    }
  }
  return nodes;
}

function normalize(text: string): string {
  return text.replace(/^\ufeff/, '').replace(/\r\n?/g, '\n');
}

function shifted({ file, shift }: YamlSource, line: number, column: number): Place {
  return { file, line: line + (shift?.lines ?? 0), column: column + (shift?.columns ?? 0) };
}

function placeOf(text: string, offset: number, at: (line: number, column: number) => Place): Place {
  const before = text.slice(0, offset);
  return at(before.split('\n').length, offset - before.lastIndexOf('\n'));
}

interface SyntaxContext {
  readonly text: string;
  readonly place: (offset: number) => Place;
  readonly report: Report;
}

function reportSyntax(faults: readonly YAMLError[], context: SyntaxContext): void {
  const separator = indentedSeparator(context.text);
  const lines = new Set<number>();
  for (const fault of faults) {
    const at = context.place(fault.pos[0]);
    // Report one error per line: one mistake often causes several.
    if (lines.has(at.line)) {
      continue;
    }
    lines.add(at.line);
    const { reason, remedy } = explain(fault, context.text);
    context.report.refuse(at, { path: '', code: codeOf(fault), reason, remedy });
  }
  if (separator !== undefined) {
    context.report.refuse(context.place(separator), {
      path: '',
      code: 'YAML_INDENTED_SEPARATOR',
      reason: 'This --- is indented, so it does not separate documents.',
      remedy: 'Move --- to column 1, and unindent the surrounding lines to match.',
    });
  }
}

/** Finds an indented `---`. That is valid in a literal block, so call this only for invalid YAML. */
function indentedSeparator(text: string): number | undefined {
  const found = /^[ \t]+(---[ \t]*)$/m.exec(text);
  return found === null ? undefined : found.index + found[0].indexOf('-');
}

const codeOf = (fault: YAMLError): string =>
  fault.code === 'TAB_AS_INDENT'
    ? 'YAML_TAB'
    : fault.code === 'TAG_RESOLVE_FAILED'
      ? 'YAML_TAG'
      : 'YAML_SYNTAX';

function explain(fault: YAMLError, text: string): { reason: string; remedy: string } {
  if (fault.code === 'TAB_AS_INDENT') {
    return { reason: 'YAML does not allow tabs for indentation.', remedy: 'Replace the tab with spaces.' };
  }
  if (fault.code === 'TAG_RESOLVE_FAILED') {
    return {
      reason: 'Tags (!name) are not supported here.',
      remedy: 'Remove the tag; values are read as text.',
    };
  }
  const line = lineAt(text, fault.pos[0]);
  if (/^\s*```/.test(line)) {
    return {
      reason: 'This line is a Markdown code fence, not YAML.',
      remedy: 'Remove the opening and closing ``` lines.',
    };
  }
  const templated = /\{\{|\{%|%\{|<%/.test(line);
  const remedy = templated
    ? TEMPLATING_REMEDY
    : 'Correct the line; quote values that begin with a special character.';
  return {
    reason: `Invalid YAML: ${fault.message.split('\n')[0] ?? fault.code}.`.replace(/\.\.$/, '.'),
    remedy,
  };
}

function lineAt(text: string, offset: number): string {
  const start = text.lastIndexOf('\n', Math.max(0, offset - 1)) + 1;
  const end = text.indexOf('\n', offset);
  return text.slice(start, end === -1 ? undefined : end);
}
