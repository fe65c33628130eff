/** The value in force of a template's field, as previews compare and show it. */

export interface FieldValue {
  readonly text?: string;
  readonly items?: readonly string[];
  readonly fields?: Readonly<Record<string, FieldValue | undefined>>;
  /** Compared but never shown, because it may hold secrets. */
  readonly content?: string;
  /** The template does not set the field. */
  readonly isDefault?: true;
  /** Free text, which is not shown when its whole document is added or removed. */
  readonly isPrivate?: true;
  /** Only the order of the items counts. Each item is a field of its own. */
  readonly isOrder?: true;
}

export type FieldValues = Record<string, FieldValue | undefined>;
type Plain = string | number | boolean;

export const given = (value: Plain | undefined): FieldValue | undefined =>
  value === undefined ? undefined : { text: String(value) };
export const orDefault = (value: Plain | undefined, fallback: Plain): FieldValue =>
  given(value) ?? { text: String(fallback), isDefault: true };

export const ofEntries = (key: string, texts: Readonly<Record<string, string>> = {}): FieldValues =>
  Object.fromEntries(
    Object.entries(texts).map(([name, text]) => [`${key}.${name}`, { text, isPrivate: true }]),
  );
