/** Reads a stream to its end. Stops reading, and returns undefined, once it exceeds `maxBytes`. */
export async function readAtMost(
  source: AsyncIterable<Uint8Array>,
  maxBytes: number,
): Promise<Buffer | undefined> {
  const parts: Uint8Array[] = [];
  let size = 0;
  for await (const part of source) {
    size += part.length;
    if (size > maxBytes) {
      return undefined;
    }
    parts.push(part);
  }
  return Buffer.concat(parts);
}
