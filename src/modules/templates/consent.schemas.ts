import { z } from 'zod';
import { EFFECT_KINDS } from '../../domain/shared/effect';

export const Accept = z
  .string()
  .max(100)
  .transform((text) => text.split(','))
  .pipe(z.array(z.enum(EFFECT_KINDS)))
  .optional()
  .describe(
    'Comma-separated: the kinds of effect that you accept, from destroy, revert, open and minor. A change with any other fails with CONSENT_REQUIRED.',
  );

const EffectView = z
  .strictObject({
    kind: z
      .enum(EFFECT_KINDS)
      .describe(
        "destroy: wipes machines or deletes data. revert: undoes another writer's change. open: widens the authorized networks. minor: starts a minor upgrade.",
      ),
    what: z.string(),
    remedy: z.string().optional().describe('How to make the change without this effect.'),
  })
  .meta({ id: 'Effect' });

export const Effects = z
  .array(EffectView)
  .describe('What the change needs consent for. Pass their kinds as accept.');
