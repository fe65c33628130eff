import { describeEffect } from '../../../../src/domain/shared/effect';
import type { Preview } from '../../api/templates';
import { Consequences } from '../../ui/forms/consequences';

interface EffectListProps {
  readonly effects: Preview['effects'];
  /** The consequences that are shown beside the list. They name every wipe and minor upgrade already. */
  readonly besides: Preview['consequences'];
}

/** Lists the effects that applying a change consents to. */
export function EffectList({ effects, besides }: EffectListProps) {
  const unnamed = effects.filter(({ kind }) => besides.length === 0 || kind === 'open' || kind === 'revert');
  return (
    unnamed.length > 0 && (
      <Consequences
        consequences={unnamed.map((effect) => ({ what: describeEffect(effect), destructive: true }))}
      />
    )
  );
}
