/** Streams the Prometheus text format in bounded memory. An API server sends megabytes, of which little is needed. */

/** The response limit: about ten times what an API server without CRDs sends. */
const MAX_BYTES = 32 * 2 ** 20;
const MAX_LINE_BYTES = 64 * 1024;
const LINE_FEED = 10;

/** Yields blocks of whole lines, one character per byte. @throws Error if the text is too large or truncated. */
export async function* wholeLines(body: AsyncIterable<Buffer>): AsyncGenerator<string> {
  let rest = '';
  let total = 0;
  for await (const chunk of body) {
    total += chunk.length;
    if (total > MAX_BYTES || hasLongLine(chunk, rest.length)) {
      throw new Error('the metrics are too large');
    }
    const end = chunk.lastIndexOf(LINE_FEED) + 1;
    if (end > 0) {
      yield rest + chunk.toString('latin1', 0, end);
      rest = '';
    }
    rest += chunk.toString('latin1', end);
  }
  if (rest !== '') {
    throw new Error('the metrics are truncated');
  }
}

/** @param carried how many bytes of the first line came before the chunk. */
function hasLongLine(chunk: Buffer, carried: number): boolean {
  for (let start = -carried; start + MAX_LINE_BYTES < chunk.length;) {
    const end = chunk.lastIndexOf(LINE_FEED, start + MAX_LINE_BYTES);
    if (end < Math.max(start, 0)) {
      return true;
    }
    start = end + 1;
  }
  return false;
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
      for (let at = text.indexOf(prefix); at >= 0;) {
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
