/** Applies the rules on a template's writers to a planned sync. */
import { createHash } from 'node:crypto';
import { protectionAfterSync } from '../../domain/clusters/deletion-protection';
import { DomainError, type Violation } from '../../domain/shared/errors';
import { warnOfReverts, warnOfUndo } from '../../domain/templates/writers/warn-of-writers';
import { findReverts, type Change } from '../../domain/templates/writers/writer-record';
import type { ChangeTerms } from './ports/template-compiler';
import type { SyncPlan } from './sync-plan';

type Planned = Pick<SyncPlan, 'spec' | 'existing' | 'action'>;

export const changeOf = ({ spec, existing }: Omit<Planned, 'action'>): Change => ({
  before: existing,
  after: {
    spec,
    deletionProtection: protectionAfterSync(existing, spec),
    konnectivityDefault: existing?.konnectivityDefault ?? false,
  },
  digest: (text) => createHash('sha256').update(text).digest('base64url').slice(0, 16),
});

/** Returns the warnings about other writers. Throws CHANGE_WOULD_REVERT if the caller forbids a revert. */
export function checkWriters(plan: Planned, { writer, noRevert }: ChangeTerms): Violation[] {
  const record = plan.existing?.writers;
  if (!record || plan.action !== 'update') {
    return [];
  }
  const violations = warnOfReverts(plan.spec.name, findReverts(record, changeOf(plan), writer));
  if (noRevert === true && violations.length > 0) {
    const message = "this sync would revert another writer's changes; nothing was changed";
    throw new DomainError('refused', 'CHANGE_WOULD_REVERT', message, { violations });
  }
  // An unknown client may have edited the stored template, which reverts nothing.
  return writer === undefined ? [] : [...violations, ...warnOfUndo(record, writer)];
}
