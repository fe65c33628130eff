/** Applies the rules on a template's writers to a planned sync. */
import { createHash } from 'node:crypto';
import { protectionAfterSync } from '../../domain/clusters/deletion-protection';
import type { Violation } from '../../domain/shared/errors';
import { warnOfUndo } from '../../domain/templates/writers/warn-of-writers';
import type { Change } from '../../domain/templates/writers/writer-record';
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

/** Warns if another copy of the template will undo the change. */
export function checkWriters({ existing, action }: Planned, { writer }: ChangeTerms): Violation[] {
  return existing?.writers && action === 'update' ? warnOfUndo(existing.writers, writer) : [];
}
