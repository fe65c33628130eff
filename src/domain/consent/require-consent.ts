import { describeEffect, kindsOfEffects, type Effect, type EffectKind } from '../shared/effect';
import { DomainError, type Violation } from '../shared/errors';

const CODES: Readonly<Record<EffectKind, string>> = {
  destroy: 'DESTROYS_DATA',
  revert: 'REVERTS_CHANGE',
  open: 'API_OPENED',
  minor: 'MINOR_UPGRADE',
};

const toViolation = (effect: Effect): Violation => ({
  path: '',
  code: CODES[effect.kind],
  reason: describeEffect(effect),
  remedy: effect.remedy ?? '',
});

/** Throws CONSENT_REQUIRED, with the effects that the request does not accept. */
export function requireConsent(effects: readonly Effect[], accepted: readonly EffectKind[]): void {
  const violations = effects.filter(({ kind }) => !accepted.includes(kind)).map(toViolation);
  if (violations.length > 0) {
    const kinds = kindsOfEffects(effects).join();
    throw new DomainError('refused', 'CONSENT_REQUIRED', 'the change needs consent; nothing was changed', {
      violations,
      help: `If you intend this, add --accept ${kinds} or --yes to the command, or accept=${kinds} to the request.`,
    });
  }
}

/** Throws CHANGE_WOULD_REVERT for a request that forbids reverts, whatever it accepts. */
export function refuseReverts(effects: readonly Effect[]): void {
  const violations = effects.filter(({ kind }) => kind === 'revert').map(toViolation);
  if (violations.length > 0) {
    const message = "this sync would revert another writer's changes; nothing was changed";
    throw new DomainError('refused', 'CHANGE_WOULD_REVERT', message, { violations });
  }
}
