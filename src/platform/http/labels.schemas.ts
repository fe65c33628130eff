import { z } from 'zod';
import { parseLabelSelector } from '../../domain/shared/label-selector';

export const MAX_LABELS = 64;

/** A label name or value, by the Kubernetes rules. */
const WORD = '[A-Za-z0-9](?:[\\w.-]{0,61}[A-Za-z0-9])?';
const RULE = 'up to 63 letters, digits, "-", "_" or ".", starting and ending with a letter or digit';

export const LabelKey = z.string().regex(new RegExp(`^(?:[a-z0-9.-]{1,253}/)?${WORD}$`), `must be ${RULE}`);
export const LabelValue = z.string().regex(new RegExp(`^(?:${WORD})?$`), `must be empty or ${RULE}`);

export const labelsOf = <V extends z.ZodType>(value: V): z.ZodRecord<typeof LabelKey, V> =>
  z
    .record(LabelKey, value, `must be an object whose keys are ${RULE}`)
    .refine((labels) => Object.keys(labels).length <= MAX_LABELS, `must have at most ${MAX_LABELS} labels`);

export const LabelsView = z.record(z.string(), z.string());

const SELECTOR_EXAMPLE = 'team=shop,stage!=prod,tier in (a,b),owner,!legacy';

export const LabelSelectorQuery = z
  .string()
  .max(1000)
  .transform((text, context) => {
    const selector = parseLabelSelector(text);
    if (selector === undefined) {
      context.addIssue({ code: 'custom', message: `must be a label selector, such as ${SELECTOR_EXAMPLE}` });
    }
    return selector;
  })
  .optional()
  .describe(`Only those whose labels match every part, as in Kubernetes: ${SELECTOR_EXAMPLE}.`);
