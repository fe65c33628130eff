/**
 * Redacts secrets in a patch, config or manifest, and keeps the rest of the text as written. A doubtful value is
 * redacted, because a leak cannot be undone.
 */
import {
  Composer,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  type Alias,
  type Document,
  type Node,
  type Pair,
  type Scalar,
} from 'yaml';
import { parseBounded } from '../../yaml/yaml-limits';
import { parsePointer } from '../merge/json-pointer';
import { assignedSecrets, holdsSecret, isKeyOfKeys, isSecretName } from './secret-names';
import { splitDocuments } from '../../yaml/split-documents';

export const REDACTED = '**REDACTED**';

/** The redaction marker is quoted, because a plain YAML scalar cannot start with an asterisk. */
const IN_PLACE = `"${REDACTED}"`;

export const redactConfig = (text: string): string => splitDocuments(text).map(redactDocuments).join('');

function redactDocuments(text: string): string {
  const documents = readDocuments(text);
  if (documents === undefined) {
    return `# ${REDACTED}: invalid YAML, so secrets cannot be redacted individually\n`;
  }
  const found = documents.flatMap((document) => new SecretFinder(document).find());
  const distinct = [...new Map(found.map((spot) => [spot.start, spot])).values()];
  const redacted = distinct
    .sort((a, b) => b.start - a.start)
    .reduce((rest, { start, end, by }) => rest.slice(0, start) + by + rest.slice(end), text);
  return redacted.replaceAll(COMMENTED, `$1${REDACTED}`);
}

/** The secret values of a config, including those in embedded files and manifests. */
export function secretValues(text: string): readonly string[] {
  const values = (readDocuments(text) ?? []).flatMap((document) =>
    new SecretFinder(document).find().map(({ value }) => value),
  );
  return values.flatMap((value) => [
    value,
    ...assignedSecrets(value),
    ...(value.includes('\n') && value.length < text.length ? secretValues(value) : []),
  ]);
}

/** Matches secrets in YAML comments, which must be redacted too. */
const COMMENTED = /^(\s*#.*?(?:password|passphrase|secret|token|auth|key)["']?\s*[:=]\s*)\S.*$/gim;

function readDocuments(text: string): readonly Document[] | undefined {
  const parsed = parseBounded(text, () => undefined);
  if (!('tokens' in parsed)) {
    return undefined;
  }
  const composer = new Composer({ schema: 'failsafe', uniqueKeys: false, version: '1.2' });
  const documents = [...composer.compose(parsed.tokens, true, text.length)];
  return documents.some(({ errors }) => errors.length > 0) ? undefined : documents;
}

interface Spot {
  readonly start: number;
  readonly end: number;
  readonly by: string;
  readonly value: string;
}

type Path = readonly string[];

class SecretFinder {
  private readonly spots: Spot[] = [];
  /** The YAML anchors already visited, per key name. Without it, nested aliases would take exponential time. */
  private readonly followed = new Map<Node, Set<string>>();

  constructor(private readonly document: Document) {}

  find(): readonly Spot[] {
    if (this.document.contents !== null) {
      this.visit(this.document.contents, []);
    }
    return this.spots;
  }

  private visit(node: Node, path: Path): void {
    if (isAlias(node)) {
      // Redact the YAML anchor that the alias points to: it holds the secret, possibly under a harmless key.
      const target = this.follow(node, path.slice(-2).join('.'));
      if (target !== undefined) {
        this.visit(target, path);
      }
    } else if (isSeq(node)) {
      this.visitItems(node.items as Node[], path);
    } else if (isMap(node)) {
      this.visitMap(node.items as Pair<Node, Node | null>[], path);
    } else if (isScalar(node)) {
      this.visitScalar(node, path);
    }
  }

  /** In a list of arguments, a flag names the item that follows it. */
  private visitItems(items: readonly Node[], path: Path): void {
    items.forEach((item, index) => {
      const [, flag] = /^--([\w-]+)$/.exec(textOf(items[index - 1]) ?? '') ?? [];
      const isValue = flag !== undefined && isSecretName(flag) && textOf(item)?.startsWith('-') === false;
      this.visit(item, isValue ? [...path, flag] : path);
    });
  }

  private visitMap(pairs: readonly Pair<Node, Node | null>[], path: Path): void {
    const text = (name: string): string | undefined =>
      textOf(pairs.find(({ key }) => textOf(key) === name)?.value);
    const isSecretManifest = text('kind') === 'Secret';
    // In JSON patch `{op, path, value}` and environment `{name, value}` entries, the path or name marks the secret.
    const pointed = text('op') === undefined ? undefined : parsePointer(text('path') ?? '');
    for (const { key, value } of pairs) {
      const name = textOf(key) ?? '';
      if (value === null) {
        continue;
      }
      if (isSecretManifest && (name === 'data' || name === 'stringData')) {
        this.redactAll(value);
      } else if (name === 'value' && pointed !== undefined) {
        this.visit(
          value,
          pointed.filter((step) => !/^(?:-|\d+)$/.test(step)),
        );
      } else if (name === 'value' && isSecretName(text('name') ?? '')) {
        this.redactAll(value);
      } else {
        this.visit(value, [...path, name]);
      }
    }
  }

  private visitScalar(node: Scalar, path: Path): void {
    const text = textOf(node) ?? '';
    const name = path.at(-1) ?? '';
    if (text === '' || /^(?:true|false|null|~)$/.test(text)) {
      return;
    }
    if (isSecretName(name) || isKeyOfKeys(path, text) || holdsSecret(text)) {
      this.redact(node, IN_PLACE);
      return;
    }
    const [, variable] = /^([\w-]+)=./s.exec(text) ?? [];
    if (variable !== undefined && isSecretName(variable)) {
      this.redact(node, `"${variable}=${REDACTED}"`);
    } else if (assignedSecrets(text).length > 0 || (text.includes('\n') && redactConfig(text) !== text)) {
      // Redact the whole value: it is an embedded manifest or file.
      this.redact(node, IN_PLACE);
    }
  }

  private redactAll(node: Node): void {
    if (isSeq(node)) {
      node.items.forEach((item) => this.redactAll(item as Node));
    } else if (isMap(node)) {
      (node.items as Pair<Node, Node | null>[]).forEach(
        ({ value }) => value !== null && this.redactAll(value),
      );
    } else if (isScalar(node)) {
      this.redact(node, IN_PLACE);
    } else if (isAlias(node)) {
      const target = this.follow(node, '*');
      if (target !== undefined) {
        this.redactAll(target);
      }
    }
  }

  /** Resolves a YAML alias, unless it was already followed under this key name. */
  private follow(alias: Alias, name: string): Node | undefined {
    const target = alias.resolve(this.document);
    const names = target && (this.followed.get(target) ?? new Set());
    if (target === undefined || names === undefined || names.has(name)) {
      return undefined;
    }
    this.followed.set(target, names.add(name));
    return target;
  }

  private redact(node: Scalar, by: string): void {
    const [start, end] = node.range ?? [0, 0];
    // A YAML block scalar's source range includes its final newline, so the replacement needs one too.
    const isBlock = node.type === 'BLOCK_LITERAL' || node.type === 'BLOCK_FOLDED';
    this.spots.push({ start, end, value: textOf(node) ?? '', by: isBlock ? `${by}\n` : by });
  }
}

const textOf = (node: unknown): string | undefined =>
  isScalar(node) && typeof node.value === 'string' ? node.value : undefined;
