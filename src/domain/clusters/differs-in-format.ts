import { Composer, Parser, visit } from 'yaml';
import type { ClusterSpec } from './cluster-spec';

/** Whether two specs are the same apart from the layout, comments, quotes and key order of their patches and manifests. */
export function differsOnlyInFormat(before: ClusterSpec, after: ClusterSpec): boolean {
  const left = splitContents(before);
  const right = splitContents(after);
  return (
    left.rest === right.rest &&
    left.contents.every((text, index) => {
      const other = right.contents[index] ?? '';
      return text === other || meanTheSame(text, other);
    })
  );
}

function splitContents(spec: ClusterSpec): { readonly contents: string[]; readonly rest: string } {
  const contents: string[] = [];
  const rest = JSON.stringify(spec, (key, value: unknown) =>
    Array.isArray(value)
      ? value.map((item: { readonly content?: string }) => {
          if (item.content === undefined) {
            return item;
          }
          contents.push(item.content);
          return { ...item, content: '' };
        })
      : sorted(key, value),
  );
  return { contents, rest };
}

const sorted = (_key: string, value: unknown): unknown =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
    : value;

/**
 * Talos and Kubernetes read parts of both YAML versions, and a string field keeps the digits of a number as written. So
 * two texts mean the same only if they agree in each version and in the spelling of their numbers.
 */
function meanTheSame(left: string, right: string): boolean {
  try {
    return (['1.1', '1.2'] as const).every((version) =>
      areEqual(readAs(left, version), readAs(right, version)),
    );
  } catch {
    return false;
  }
}

/** Stops at the first difference, so the later documents are never parsed. */
function areEqual(left: Iterable<string>, right: Iterator<string>): boolean {
  for (const document of left) {
    if (document !== right.next().value) {
      return false;
    }
  }
  return right.next().done === true;
}

/** Yields the JSON of each document that is not empty, and throws at one that is invalid. */
function* readAs(text: string, version: '1.1' | '1.2'): Generator<string> {
  for (const document of new Composer({ version, merge: true }).compose(new Parser().parse(text))) {
    const [error] = document.errors;
    if (error !== undefined) {
      throw error;
    }
    visit(document, {
      Scalar(_, node) {
        if (typeof node.value === 'number' || typeof node.value === 'boolean' || node.value instanceof Date) {
          node.value = `\0${node.source ?? ''}`;
        }
      },
    });
    const value: unknown = document.toJS({ maxAliasCount: 100 });
    if (value !== null) {
      yield JSON.stringify(value, sorted);
    }
  }
}
