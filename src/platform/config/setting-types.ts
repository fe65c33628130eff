import { z } from 'zod';

export const port = z.coerce.number().int().min(0).max(65535);

export const flag = z.enum(['true', 'false']).transform((v) => v === 'true');

/** An empty setting counts as unset. */
export const text = z
  .string()
  .optional()
  .transform((v) => (v === '' ? undefined : v));

export const list = z
  .string()
  .default('')
  .transform((v) => v.split(',').filter((entry) => entry !== ''));
