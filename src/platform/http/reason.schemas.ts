import { z } from 'zod';
import { lineOf } from './line.schemas';

/** The one-line reason that a user gives for an action, which is recorded in the audit log. */
export const Reason = lineOf('must be one line', z.string().trim()).min(1).max(300);
export const WithReason = z.strictObject({ reason: Reason });
