import { z } from 'zod';
import { NAME_RULE } from '../../domain/shared/display-labels';

/** Every object name is a DNS label. */
export const Name = z
  .string()
  .max(63)
  .regex(/^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/, `must be ${NAME_RULE}`);

/** A name in a URL path may be any text: an invalid one is simply not found. */
export const PathName = z.string().min(1).max(253);
export const TenantParams = z.strictObject({ tenant: PathName });

/** Times are UTC, ISO 8601. PostgreSQL knows no year 0. */
export const Time = z.iso.datetime().refine((text) => !text.startsWith('0000'), 'year 0 is not valid');
export const Count = z.int().min(0).max(2_147_483_647);
export const Bytes = z.int().min(0);

export const timeOf = (at: Date): string => at.toISOString();
export const optionalTimeOf = (at: Date | null): string | null => at?.toISOString() ?? null;

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;
export const isUuid = (text: string): boolean => UUID.test(text);
