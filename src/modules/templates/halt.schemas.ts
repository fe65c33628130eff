import { z } from 'zod';

export const HaltView = z
  .strictObject({
    code: z.string().describe('The error code of an operation that this halt fails, such as ROLLED_BACK.'),
    message: z.string(),
    requester: z.enum(['tenant', 'platform']).describe('Who requested the halted change.'),
    action: z.string().describe('What ends the halt.'),
    command: z.string().nullable(),
  })
  .meta({ id: 'HaltedChange' });
