/** A diff can have megabytes. Serializing it in one go would delay every other request. */
import { randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';

const SLICE_CHARACTERS = 32 * 1024;

const held = new WeakMap<Readable, number>();

/** Serializes a value as JSON: to a stream if it has long strings, and otherwise to a string. */
export function serializeInSlices(value: unknown): string | Readable {
  const marker = randomUUID();
  const texts: string[] = [];
  const outline = JSON.stringify(value, (_key, inner: unknown) => {
    if (typeof inner !== 'string' || inner.length <= SLICE_CHARACTERS) {
      return inner;
    }
    texts.push(inner);
    return marker;
  });
  if (texts.length === 0) {
    return outline;
  }
  const stream = Readable.from(interleave(outline.split(marker), texts));
  held.set(
    stream,
    texts.reduce((sum, { length }) => sum + length, outline.length),
  );
  return stream;
}

/** Roughly how much memory a stream from `serializeInSlices` keeps until it has been read. Zero for any other payload. */
export const heldBytesOf = (payload: unknown): number =>
  payload instanceof Readable ? (held.get(payload) ?? 0) : 0;

async function* interleave(parts: readonly string[], texts: readonly string[]): AsyncGenerator<string> {
  for (const [index, part] of parts.entries()) {
    yield part;
    const text = texts[index] ?? '';
    for (let at = 0; at < text.length; at += SLICE_CHARACTERS) {
      await nextTurn();
      // A surrogate pair that is cut here becomes two escapes, which parse as the same pair.
      yield JSON.stringify(text.slice(at, at + SLICE_CHARACTERS)).slice(1, -1);
    }
  }
}
