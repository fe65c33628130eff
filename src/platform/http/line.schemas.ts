import { z } from 'zod';

/**
 * Text without control characters. The pattern is part of the OpenAPI document, so it has plain ranges: Python knows no
 * `\p{Cc}`. No portable pattern can refuse half of a surrogate pair.
 */
export const lineOf = (message: string, text = z.string()): z.ZodString =>
  text.regex(/^[^\x00-\x1f\x7f-\x9f]*$/, message).refine((value) => !/\p{Cs}/u.test(value), message);
