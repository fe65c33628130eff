/** Finds the structure of JSON without parsing it, which would block the process for a large body. */

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const COMMA = 0x2c;
const OPEN_ARRAY = 0x5b;
const CLOSE_ARRAY = 0x5d;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;

/** The index of the closing quote if a string starts at `start`, and otherwise `start`. */
export function endOfToken(json: Buffer, start: number): number {
  let i = start;
  if (json[i] === QUOTE) {
    do {
      i += json[i] === BACKSLASH ? 2 : 1;
    } while (i < json.length && json[i] !== QUOTE);
  }
  return i;
}

/** Yields the unparsed elements of the array under a top-level `key`. Throws a SyntaxError if there is no complete one. */
export function* elementsOf(json: Buffer, key: string): Generator<Buffer> {
  const name = Buffer.from(JSON.stringify(key));
  let depth = 0;
  let followsKey = false;
  let start: number | undefined;
  for (let i = 0; i < json.length; i += 1) {
    const byte = json[i];
    if (byte === QUOTE) {
      const end = endOfToken(json, i);
      followsKey = depth === 1 && name.compare(json, i, Math.min(end + 1, json.length)) === 0;
      i = end;
    } else if (byte === OPEN_ARRAY || byte === OPEN_OBJECT) {
      depth += 1;
      if (depth === 2 && byte === OPEN_ARRAY && followsKey) {
        start = i + 1;
      }
    } else if (start !== undefined && depth === 2 && (byte === COMMA || byte === CLOSE_ARRAY)) {
      if (i > start || byte === COMMA) {
        yield json.subarray(start, i);
      }
      if (byte === CLOSE_ARRAY) {
        return;
      }
      start = i + 1;
    } else if (byte === CLOSE_ARRAY || byte === CLOSE_OBJECT) {
      depth -= 1;
    }
  }
  throw new SyntaxError(`there is no complete array under "${key}"`);
}
