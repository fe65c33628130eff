/** Applies one strategic merge or JSON6902 patch to a config. */
import { DomainError } from '../../shared/errors';
import { Report } from '../../yaml/report';
import { readYaml } from '../../yaml/read-yaml';
import { isMap, type ConfigMap } from '../config-document';
import { applyJsonPatch } from './json-patch';
import { mergeDocuments } from './strategic-merge';
import { toConfigValue } from '../to-config-value';
import { memoizeText } from '../../shared/memoize-text';

/**
 * Applies a config patch. It uses the same YAML parser as validation, so that aliases, merge keys and numbers mean the
 * same in both. Throws DomainError `invalid` if the patch cannot be parsed or applied.
 */
export function applyPatch(documents: readonly ConfigMap[], text: string): ConfigMap[] {
  return readPatch(text)(documents);
}

/** Parses a patch, with caching, into a function that applies it. */
export const readPatch = memoizeText(20 * 1024 * 1024, parsePatch);

interface Patch {
  (documents: readonly ConfigMap[]): ConfigMap[];
  readonly documents?: readonly ConfigMap[];
  /** The length that its aliases add to its text. */
  readonly aliasCharacters?: number;
}

function parsePatch(text: string): Patch {
  const report = new Report();
  const nodes = readYaml({ text, file: '' }, report);
  const [fault] = report.violations;
  if (fault !== undefined) {
    throw new DomainError('invalid', 'CONFIG_NOT_YAML', fault.reason, { help: fault.remedy });
  }
  const { aliasCharacters } = report;
  const written = nodes.map(toConfigValue).filter((document) => document !== null);
  const [first, ...others] = written;
  if (Array.isArray(first) && others.length === 0) {
    return Object.assign((documents: readonly ConfigMap[]) => applyJsonPatch(documents, first), {
      aliasCharacters,
    });
  }
  const patch = written.map((document) => {
    if (!isMap(document)) {
      throw new DomainError('invalid', 'CONFIG_NOT_YAML', 'each document must be a mapping');
    }
    return document;
  });
  return Object.assign((documents: readonly ConfigMap[]) => mergeDocuments(documents, patch), {
    aliasCharacters,
    documents: patch,
  });
}
