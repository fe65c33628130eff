/** Label selectors as kubectl takes them: `team=a,stage!=prod,tier in (x,y),owner,!legacy`. All parts must match. */

export interface LabelRequirement {
  readonly key: string;
  /** The label must have one of these values. Without them, it must exist. */
  readonly values?: readonly string[];
  /** It matches whatever the rest does not, so `a!=b` also matches where there is no label `a`. */
  readonly isNegated: boolean;
}

export type LabelSelector = readonly LabelRequirement[];

const KEY = String.raw`[^\s,=!()<>]+`;
const EXISTS = new RegExp(String.raw`^(!?)\s*(${KEY})$`);
const EQUALS = new RegExp(String.raw`^(${KEY})\s*(==?|!=)([^=!()]*)$`);
const IS_IN = new RegExp(String.raw`^(${KEY})\s+(in|notin)\s*\(([^=!()]+)\)$`);
const COMMA_OUTSIDE_PARENTHESES = /,(?![^()]*\))/;

/** Undefined for invalid text. An empty text is invalid too, because an unset shell variable must not select everything. */
export function parseLabelSelector(text: string): LabelSelector | undefined {
  const parts = text.split(COMMA_OUTSIDE_PARENTHESES).map((part) => parseRequirement(part.trim()));
  return !/[\p{Cc}\p{Cs}]/u.test(text) && parts.every((part) => part !== undefined) ? parts : undefined;
}

function parseRequirement(text: string): LabelRequirement | undefined {
  const [, not, existing] = EXISTS.exec(text) ?? [];
  if (existing !== undefined) {
    return { key: existing, isNegated: not === '!' };
  }
  const [, key, operator, listed = ''] = EQUALS.exec(text) ?? IS_IN.exec(text) ?? [];
  const values = listed.split(',').map((value) => value.trim());
  return key === undefined
    ? undefined
    : { key, values, isNegated: operator === '!=' || operator === 'notin' };
}
