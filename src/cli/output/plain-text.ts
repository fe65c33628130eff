/** Keeps terminal escapes and bidirectional controls in users' text from reaching the terminal. */

/** All control characters except tab, LF and CRLF. */
const CONTROLS = /(?![\t\n]|\r\n)[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;

/** Output that is not escaped, such as the CLI's own colors. Any user text in it must already be escaped. */
export interface Verbatim {
  readonly verbatim: string;
}

/** Writes controls as `\u001b`, which keeps the value of a JSON string or a double-quoted YAML string. */
export const printable = (text: string | Verbatim): string =>
  typeof text === 'string'
    ? text.replace(CONTROLS, (control) => `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}`)
    : text.verbatim;

/** Makes text safe for a single line, such as a table cell. */
export const plain = (text: string): string => printable(text.replace(/\p{Cc}+/gu, ' '));
