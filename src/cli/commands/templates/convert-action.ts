import type { ConvertedTemplate } from '../../api/api-types';
import { violationLine } from '../../api/read-problem';
import { CliError, usageError } from '../../cli-error';
import { plain, printable } from '../../output/plain-text';
import { printText } from '../../output/print-result';
import { requoteYaml } from '../../output/yaml-text';
import { readTemplate, type TemplateBody } from '../../template/read-template';
import { namesFlag, type Session } from '../session';
import type { FileFlags } from './template-views';

export interface ConvertFlags {
  readonly convert?: true;
  readonly size?: string;
  readonly provider?: string;
  readonly class?: readonly string[];
  readonly keepMachines?: true;
}

const LABELS = { dropped: 'Dropped', moved: 'Moved', changed: 'Changed', kept: 'Warning: kept' } as const;

/** Prints the converted template to standard output, and the list of changes to standard error. */
export async function convert(session: Session, flags: FileFlags & ConvertFlags): Promise<void> {
  const body = await readTemplate(session.terminal, flags.file);
  const converted = await requestConversion(session, body, flags);
  const { template, violations } = converted;
  const text = printable(template) === template ? template : await requoteYaml(template);
  await printText(session, converted, `template/${body.fileName}`, () => text);
  if (violations.length > 0) {
    throw notConverted(converted);
  }
}

export function refuseStrayConversion(flags: ConvertFlags): void {
  const { size, provider, class: classes, keepMachines } = flags;
  if (flags.convert !== true && (size ?? provider ?? classes ?? keepMachines) !== undefined) {
    throw usageError(
      '--size, --provider, --class and --keep-machines need --convert',
      'add --convert, or edit the template',
    );
  }
}

/** With `--convert`, the template of a sync is converted, and keeps the files of the original. */
export async function convertForSync(
  session: Session,
  body: TemplateBody,
  flags: ConvertFlags,
): Promise<TemplateBody> {
  if (flags.convert !== true) {
    return body;
  }
  const converted = await requestConversion(session, body, flags);
  if (converted.template === '') {
    throw notConverted(converted);
  }
  // The sync reports any remaining errors, together with those of its own checks.
  return { ...body, template: converted.template, fileName: `${body.fileName} (converted)` };
}

async function requestConversion(
  session: Session,
  body: TemplateBody,
  flags: ConvertFlags,
): Promise<ConvertedTemplate> {
  const converted = await session.api.post('templates:convert', {
    body: { ...body, ...parseClasses(flags.class ?? []), keepMachines: flags.keepMachines },
    query: { size: flags.size, provider: flags.provider },
  });
  converted.notes.forEach(({ action, path, reason }) =>
    session.terminal.err(`${plain(`${LABELS[action]} ${path}: ${reason}`)}\n`),
  );
  return converted;
}

const notConverted = ({ violations }: ConvertedTemplate): CliError =>
  new CliError('the template has errors that the conversion cannot fix', {
    why: violations.map(violationLine),
    next: 'fix them and convert again',
  });

/** Reads `--class FROM=CLASS` and `--class CLASS`. */
function parseClasses(values: readonly string[]): {
  classes?: Record<string, string>;
  defaultClass?: string;
} {
  const chosen = new Map<string | undefined, string>();
  // An empty value, as from an unset shell variable, must not select the default.
  for (const text of values.flatMap((value) =>
    namesFlag(value).length === 0 ? [value] : namesFlag(value),
  )) {
    const [, from, to] = /^(?:([^=\s]+)=)?([^=\s,]+)$/.exec(text) ?? [];
    if (to === undefined) {
      throw usageError(`--class "${text}" is not valid`, 'write --class CLASS or --class FROM=CLASS');
    }
    if ((chosen.get(from) ?? to) !== to) {
      throw usageError(`--class gives two classes for ${from ?? 'the other machines'}`, 'remove one of them');
    }
    chosen.set(from, to);
  }
  const pairs = [...chosen].flatMap(([from, to]) => (from === undefined ? [] : [[from, to] as const]));
  return {
    ...(pairs.length > 0 && { classes: Object.fromEntries(pairs) }),
    defaultClass: chosen.get(undefined),
  };
}
