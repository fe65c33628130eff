import { InvalidArgumentError, type Option } from 'commander';
import { EFFECT_KINDS, type EffectKind } from '../../domain/shared/effect';
import { option } from './declare-leaf';

function readKind(text: string): EffectKind {
  const kind = EFFECT_KINDS.find((one) => one === text.trim());
  if (kind === undefined) {
    throw new InvalidArgumentError(`Use one or more of ${EFFECT_KINDS.join(', ')}.`);
  }
  return kind;
}

export const CONSENT = (): Option[] => [
  option('--yes', 'accept every effect of the change, without asking'),
  option('--accept <kinds>', `accept only these effects: ${EFFECT_KINDS.join(', ')}`).argParser(
    (text, earlier: EffectKind[] | undefined) => [...(earlier ?? []), ...text.split(',').map(readKind)],
  ),
];
