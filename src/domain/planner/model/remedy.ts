import { z } from 'zod';
import type { Advice } from './verdict';
import { word, type Stored } from '../../shared/stored';

/** Who must end a wait, and what each side is told. A text that has a command ends with it. */
export const Remedy = z.object({
  actor: word<Advice['actor']>(),
  /** The fix that is suggested to the tenant, including any data loss. */
  action: z.string(),
  command: z.string().optional(),
  /** The fix that is suggested to platform operators, if they can do something. */
  operatorAction: z.string().optional(),
  operatorCommand: z.string().optional(),
});
export type Remedy = Stored<typeof Remedy>;
