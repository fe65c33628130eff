import { describeUndo } from '../../shared/display-labels';
import type { Violation } from '../../shared/errors';
import type { WriterKind } from './writer';
import type { WriterRecord } from './writer-record';

/** Warns a command or a file that another copy of the template will undo its change. The console says so in its forms. */
export function warnOfUndo({ source }: WriterRecord, kind: WriterKind | undefined): Violation[] {
  return source !== undefined && source.kind !== kind && (kind === 'command' || kind === 'file')
    ? [{ path: '', code: 'UNDONE_BY_SYNC', ...describeUndo(source) }]
    : [];
}
