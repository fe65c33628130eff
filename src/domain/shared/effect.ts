/** What a change may do only with consent: destroy data, revert another writer, open the API, or start a minor upgrade. */
export const EFFECT_KINDS = ['destroy', 'revert', 'open', 'minor'] as const;
export type EffectKind = (typeof EFFECT_KINDS)[number];

export interface Effect {
  readonly kind: EffectKind;
  readonly what: string;
  /** How to make the change without this effect. */
  readonly remedy?: string;
}

export const EFFECT_LABELS: Readonly<Record<EffectKind, string>> = {
  destroy: 'Destroys',
  revert: 'Reverts',
  open: 'Opens',
  minor: 'Upgrades',
};

export const describeEffect = ({ kind, what }: Effect): string => `${EFFECT_LABELS[kind]}: ${what}`;

export const kindsOfEffects = (effects: readonly Effect[]): EffectKind[] =>
  EFFECT_KINDS.filter((kind) => effects.some((effect) => effect.kind === kind));
