import type { SyncPreview } from '../../api/api-types';
import { usageError } from '../../cli-error';
import type { Terminal } from '../../terminal/terminal';
import { runAction, type ChangeFlags } from '../run-action';
import { clusterPath } from '../clusters/cluster-path';
import { openSession, type SessionFlags } from '../session';

type Flags = SessionFlags & ChangeFlags;

export async function scale(
  terminal: Terminal,
  [name = '', ...counts]: readonly string[],
  flags: Flags,
): Promise<void> {
  return change(terminal, name, { machines: Object.fromEntries(counts.map(readCount)) }, flags);
}

export async function resize(terminal: Terminal, name: string, size: string, flags: Flags): Promise<void> {
  return change(terminal, name, { size }, flags);
}

function readCount(text: string): [string, number] {
  const [, set, count] = /^([^=]+)=(\d{1,4})$/.exec(text) ?? [];
  if (set === undefined) {
    const next = 'use a value such as gpu=3; for a managed control plane, use quorate cluster resize';
    throw usageError(`${JSON.stringify(text)} is not in SET=COUNT format`, next);
  }
  return [set, Number(count)];
}

async function change(terminal: Terminal, name: string, body: object, flags: Flags): Promise<void> {
  const session = await openSession(terminal, flags);
  const path = clusterPath(session, name, ':scale');
  const fetchPreview = (): Promise<SyncPreview> =>
    session.api.post(path, body, { query: { dryRun: 'true' } });
  return runAction(session, { path, body, query: {}, fetchPreview }, flags);
}
