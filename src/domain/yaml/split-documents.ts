const BATCH_CHARACTERS = 32 * 1024;

/** Splits a long YAML stream into batches of whole documents. In column 1, `---` always starts a document. */
export function splitDocuments(text: string): string[] {
  // Do not split a stream with directives, which belong to the following document.
  if (/^%/m.test(text)) {
    return [text];
  }
  const parts: string[] = [];
  let start = 0;
  for (const { index } of text.matchAll(/\n---[ \t\r\n]/g)) {
    if (index - start >= BATCH_CHARACTERS) {
      parts.push(text.slice(start, index + 1));
      start = index + 1;
    }
  }
  return [...parts, text.slice(start)];
}
