/** Decides which effects of a previewed change the request accepts. The server refuses a change with any other. */
import { describeEffect, kindsOfEffects, type Effect, type EffectKind } from '../../../domain/shared/effect';
import { plain } from '../../output/plain-text';
import { confirmYes, shouldAsk } from '../../terminal/confirm';
import type { Terminal } from '../../terminal/terminal';

export interface ConsentFlags {
  readonly yes?: boolean;
  readonly accept?: readonly EffectKind[];
  /** The kind that the command itself asks for. */
  readonly implied?: EffectKind;
}

export const effectLine = (effect: Effect): string =>
  plain(`${describeEffect(effect)}${effect.remedy === undefined ? '' : ` -> ${effect.remedy}`}`);

/** `--accept` limits the consent to its kinds, also beside `--yes`. */
export const isAccepted = (kind: EffectKind, { yes, accept, implied }: ConsentFlags): boolean =>
  kind === implied || (accept === undefined ? yes === true : accept.includes(kind));

/** Whether to ask about these effects: on a terminal, unless the flags accept them all. */
export const needsAnswer = (terminal: Terminal, effects: readonly Effect[], flags: ConsentFlags): boolean =>
  shouldAsk(terminal, flags) && effects.some(({ kind }) => flags.accept?.includes(kind) !== true);

/** Asks if `isAsked`, and returns the value of `accept`. Only kinds that the preview showed are accepted. */
export async function askConsent(
  terminal: Terminal,
  effects: readonly Effect[],
  flags: ConsentFlags,
  isAsked: boolean,
): Promise<string | undefined> {
  if (isAsked) {
    await confirmYes(terminal);
  }
  const kinds = kindsOfEffects(effects).filter((kind) => isAsked || isAccepted(kind, flags));
  return kinds.length === 0 ? undefined : kinds.join();
}
