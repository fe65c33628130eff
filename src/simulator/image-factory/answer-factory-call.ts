/** The subset of the Image Factory API that Quorate uses. Like the public one, it needs no token. */
import type { ImageFactory } from './image-factory';

export interface ControlResponse {
  readonly code: number;
  readonly body?: unknown;
}

export async function answerFactoryCall(
  factory: ImageFactory,
  method: string,
  path: string,
  readText: () => Promise<string>,
): Promise<ControlResponse> {
  if (method === 'POST' && path === 'schematics') {
    return { code: 201, body: { id: factory.register(await readText()) } };
  }
  // Simulated machines know only the releases that Quorate ships.
  if (method === 'GET' && path === 'versions') {
    return { code: 200, body: [] };
  }
  return method === 'GET' && /^version\/v\d+\.\d+\.\d+[^/]*\/extensions\/official$/.test(path)
    ? { code: 200, body: factory.listExtensions() }
    : { code: 404, body: { error: 'not found' } };
}
