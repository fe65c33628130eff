/** A lazy import failed. The route error page reloads once the server is reachable. */
export class ChunkLoadError extends Error {}

export const loadChunk = <T>(loading: Promise<T>): Promise<T> =>
  loading.catch(() => {
    throw new ChunkLoadError('The server is unreachable or was upgraded.');
  });
