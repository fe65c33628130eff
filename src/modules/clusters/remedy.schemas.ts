import { z } from 'zod';
import { VERDICT_ACTORS } from '../../domain/planner/model/verdict';

export const RemedyFields = {
  actor: z.enum(VERDICT_ACTORS).describe('Who must act.'),
  action: z.string().describe("Safe ways to fix the problem, for the caller's role."),
  command: z
    .string()
    .nullable()
    .describe(
      "The command at the end of `action`, for a tenant's operator or a platform admin, whichever side the caller is on. Replace its words in capitals. Null if no command of that side helps.",
    ),
};

export const Cause = z
  .string()
  .nullable()
  .describe(
    "A stable name from the manual's list of causes; more may be added. Null for an unowned machine.",
  );
