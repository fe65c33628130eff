/** Streams the Prometheus text format in bounded memory. An API server sends megabytes, of which little is needed. */

/** The response limit: about ten times what an API server without CRDs sends. */
const MAX_BYTES = 32 * 2 ** 20;
const MAX_LINE_BYTES = 64 * 1024;

/** Yields blocks of whole lines, one character per byte. @throws Error if the text is too large or truncated. */
export async function* wholeLines(body: AsyncIterable<Buffer>): AsyncGenerator<string> {
  let rest = '';
  let total = 0;
  for await (const chunk of body) {
    const text = rest + chunk.toString('latin1');
    const end = text.lastIndexOf('\n') + 1;
    rest = text.slice(end);
    total += chunk.length;
    if (total > MAX_BYTES || rest.length > MAX_LINE_BYTES) {
      throw new Error('the metrics are too large');
    }
    yield text.slice(0, end);
  }
  if (rest !== '') {
    throw new Error('the metrics are truncated');
  }
}

/** Visits each sample of the named metrics. @throws Error if a value is not a finite, non-negative number. */
export async function readSamples(
  body: AsyncIterable<Buffer>,
  names: readonly string[],
  visit: (name: string, labels: string, value: number) => void,
): Promise<void> {
  for await (const block of wholeLines(body)) {
    const text = `\n${block}`;
    for (const name of names) {
      const prefix = `\n${name}`;
      for (let at = text.indexOf(prefix); at >= 0; ) {
        const end = text.indexOf('\n', at + 1);
        const sample = text.slice(at + prefix.length, end);
        if (sample.startsWith('{') || sample.startsWith(' ')) {
          const labelsEnd = sample.lastIndexOf('}') + 1;
          visit(name, sample.slice(0, labelsEnd), parseValue(sample.slice(labelsEnd)));
        }
        at = text.indexOf(prefix, end);
      }
    }
  }
}

function parseValue(text: string): number {
  const value = parseFloat(text);
  if (!(value >= 0 && value <= Number.MAX_SAFE_INTEGER)) {
    throw new Error('a sample has an invalid value');
  }
  return value;
}
