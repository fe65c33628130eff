import type { z } from 'zod';
import { DomainError } from '../../domain/shared/errors';

export const unavailable = (why: string, cause?: unknown): DomainError =>
  new DomainError('unavailable', 'KUBERNETES_UNAVAILABLE', `the Kubernetes API ${why}`, { cause });

export const isSuccess = (status: number): boolean => status >= 200 && status < 300;

/** Drops the syntax error, which would quote the response. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

export function parseResponse<T extends z.ZodType>(shape: T, body: string): z.output<T> {
  const parsed = shape.safeParse(parseJson(body));
  if (!parsed.success) {
    throw unavailable('returned an unexpected response', parsed.error);
  }
  return parsed.data;
}
