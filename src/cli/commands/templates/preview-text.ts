/** Formats a sync preview: changed fields, config diffs by group, then the effects on machines. */
import { describeSet } from '../../../domain/shared/display-labels';
import { createColors } from 'picocolors';
import type { PreviewGroup, SyncPreview, Foreseen } from '../../api/api-types';
import { effectLine } from './ask-consent';
import { kindsOfEffects } from '../../../domain/shared/effect';
import { plain, type Verbatim } from '../../output/plain-text';
import { wantsColor, type Terminal } from '../../terminal/terminal';

type Colors = ReturnType<typeof createColors>;

const SIGNS = { added: '+', removed: '-', changed: '~' } as const;

export function previewText(
  preview: SyncPreview,
  terminal: Terminal,
  /** A change that is applied next is shown on stderr. */
  use: 'shown' | 'applied' = 'shown',
): Verbatim {
  const isTty = use === 'shown' ? terminal.stdoutIsTty : terminal.stderrIsTty;
  const colors = createColors(wantsColor(terminal, isTty));
  const cluster = plain(preview.cluster);
  const { managed, action, groups, consequences } = preview;
  const kind = managed ? 'managed cluster' : 'cluster';
  const steps = consequenceLines(consequences, colors);
  if (action === 'none') {
    const pending = steps.length === 0 ? [] : ['', 'pending:', ...steps];
    return { verbatim: [`${kind} ${cluster} already matches the template`, ...pending, ''].join('\n') };
  }
  const fields = (preview.fields ?? []).map((change) => `  ${fieldLine(change, colors)}`);
  const heading = use === 'shown' ? `would ${action} ${kind} ${cluster}` : `changes to ${cluster}:`;
  const blocks = [
    [action === 'refused' ? `a sync of ${kind} ${cluster} would be refused` : heading, ...fields],
    ...groups.filter(({ diff }) => diff !== '').map((group) => groupLines(group, colors)),
    steps.length === 0 ? [] : ['impact:', ...steps],
    consentLines(preview.effects),
    preview.reduced
      ? ['This preview is reduced: it shows no stored patches, manifests or health checks.']
      : [],
  ];
  const text = blocks
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
  return { verbatim: `${text}\n` };
}

export const consentLines = (effects: SyncPreview['effects']): string[] =>
  effects.length === 0
    ? []
    : [`needs consent (${kindsOfEffects(effects).join()}):`, ...effects.map((one) => `  ${effectLine(one)}`)];

/** The changed fields of a sync that is about to be sent, and their impact. */
export function changesText(preview: SyncPreview, terminal: Terminal): Verbatim {
  const colors = createColors(wantsColor(terminal, terminal.stderrIsTty));
  const steps = consequenceLines(preview.consequences, colors);
  const lines = [
    `changes to ${plain(preview.cluster)}:`,
    ...(preview.fields ?? []).map((change) => `  ${fieldLine(change, colors)}`),
    ...(steps.length === 0 ? [] : ['impact:', ...steps]),
  ];
  return { verbatim: `${lines.join('\n')}\n` };
}

const consequenceLines = (consequences: SyncPreview['consequences'], colors: Colors): string[] =>
  consequences.map(({ what, destructive, irreversible }, index) => {
    const line = `  ${index + 1}. ${plain(what)}`;
    if (destructive) {
      return colors.red(line);
    }
    return irreversible === true ? colors.yellow(line) : line;
  });

export function dryRunText({ consequences }: Pick<Foreseen, 'consequences'>, terminal: Terminal): Verbatim {
  const colors = createColors(wantsColor(terminal, terminal.stdoutIsTty));
  return { verbatim: `${['expected impact:', ...consequenceLines(consequences, colors)].join('\n')}\n` };
}

function fieldLine(
  { path, change, before, after }: SyncPreview['changes'][number],
  { green, red, yellow }: Colors,
): string {
  const value = change === 'changed' ? `${before ?? ''} -> ${after ?? ''}` : (after ?? before ?? '');
  const color = { added: green, removed: red, changed: yellow }[change];
  return color(plain(`${SIGNS[change]} ${path}${value.replaceAll(' -> ', '') === '' ? '' : `: ${value}`}`));
}

function groupLines(group: PreviewGroup, colors: Colors): string[] {
  const { machineSet, machine, machines, diff } = group;
  const who =
    machine ?? `${machines === 1 ? '1 machine' : `${machines} machines`} of ${describeSet(machineSet)}`;
  return [colors.bold(plain(`config of ${who}, ${costOf(group)}`)), ...diffLines(diff, colors)];
}

function costOf({ action, effect, reboot }: PreviewGroup): string {
  if (action === 'replace') {
    return 'on a new machine';
  }
  if (action === 'skip') {
    return 'once unlocked';
  }
  if (effect === 'reboot') {
    return `reboot required for ${reboot.join(', ')}`;
  }
  return action === 'reboot' ? "with the upgrade's reboot" : 'without a reboot';
}

/** Colors a unified diff and drops its file headers. */
function diffLines(diff: string, { green, red, cyan, dim }: Colors): string[] {
  return diff
    .slice(Math.max(0, diff.search(/^@@/m)))
    .trimEnd()
    .split('\n')
    .map((line) => {
      const text = `  ${plain(line)}`;
      const color = { '+': green, '-': red, '@': cyan }[line.charAt(0)] ?? dim;
      return color(text);
    });
}
