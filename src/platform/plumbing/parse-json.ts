/** Undefined if the text is not JSON. The syntax error is dropped, because it would quote the text. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
