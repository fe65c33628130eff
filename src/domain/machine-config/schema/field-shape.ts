/** Parses the compact notation that describes the types of config fields. */

const PLAIN = {
  '': 'text',
  b: 'boolean',
  i: 'integer',
  d: 'duration',
  z: 'size',
  a: 'address',
  p: 'subnet',
  f: 'flag',
  any: 'any',
} as const;
type PlainKind = (typeof PLAIN)[keyof typeof PLAIN];

export type FieldShape =
  | { readonly kind: PlainKind }
  | { readonly kind: 'one-of'; readonly words: readonly string[] }
  | { readonly kind: 'list' | 'entries'; readonly of: FieldShape }
  | { readonly kind: 'fields'; readonly fields: ReadonlyMap<string, FieldShape> };

export type FieldsShape = Extract<FieldShape, { readonly kind: 'fields' }>;

/**
 * Parses field types: `name` is a string, `size:i` has a type letter from `PLAIN`, `type=ext4|xfs` is an enum,
 * `rules[]` a string list, `labels{}` a string map, `mount(secure:b)` an object, and `peers[](key)` an object list.
 * Throws if the notation is invalid.
 */
export function readShape(written: string): FieldsShape {
  const tokens = written.match(/[()]|\[\]|\{\}|[^\s()[\]{}]+|\s+/g) ?? [];
  const reader = new ShapeReader(tokens);
  const shape = reader.fields();
  reader.expectEnd(written);
  return shape;
}

class ShapeReader {
  private at = 0;

  constructor(private readonly tokens: readonly string[]) {}

  fields(): FieldsShape {
    const fields = new Map<string, FieldShape>();
    while (this.at < this.tokens.length && this.tokens[this.at] !== ')') {
      const token = this.take();
      if (token.trim() !== '') {
        const [, name = '', type = ''] = /^([^:=]*)(.*)$/.exec(token) ?? [];
        fields.set(name, type === '' ? this.value() : plain(type));
      }
    }
    return { kind: 'fields', fields };
  }

  expectEnd(written: string): void {
    if (this.at < this.tokens.length) {
      throw new Error(`unexpected closing bracket: ${written}`);
    }
  }

  private value(): FieldShape {
    switch (this.tokens[this.at]) {
      case '[]':
        this.at += 1;
        return { kind: 'list', of: this.value() };
      case '{}':
        this.at += 1;
        return { kind: 'entries', of: this.value() };
      case '(': {
        this.at += 1;
        const shape = this.fields();
        if (this.take() !== ')') {
          throw new Error(`missing closing bracket: ${this.tokens.join('')}`);
        }
        return shape;
      }
      default:
        return /^[:=]/.test(this.tokens[this.at] ?? '') ? plain(this.take()) : { kind: 'text' };
    }
  }

  private take(): string {
    this.at += 1;
    return this.tokens[this.at - 1] ?? '';
  }
}

function plain(type: string): FieldShape {
  if (type.startsWith('=')) {
    return { kind: 'one-of', words: type.slice(1).split('|') };
  }
  const letters = type.slice(1);
  if (!Object.hasOwn(PLAIN, letters)) {
    throw new Error(`unknown field type: ${type}`);
  }
  return { kind: PLAIN[letters as keyof typeof PLAIN] };
}
