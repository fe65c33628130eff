import type { SyncPreview } from '../../api/api-types';
import { usageError } from '../../cli-error';
import type { Terminal } from '../../terminal/terminal';
import { runAction, type ChangeFlags } from '../run-action';
import { clusterPath } from '../clusters/cluster-path';
import { countFlag, openSession, type Session, type SessionFlags } from '../session';

type Flags = SessionFlags & ChangeFlags;

export async function scale(
  terminal: Terminal,
  [name = '', ...counts]: readonly string[],
  flags: Flags,
): Promise<void> {
  return change(terminal, [name, ':scale'], { machines: Object.fromEntries(counts.map(readCount)) }, flags);
}

export async function resize(terminal: Terminal, name: string, size: string, flags: Flags): Promise<void> {
  return change(terminal, [name, ':scale'], { size }, flags);
}

export async function addPool(
  terminal: Terminal,
  [name = '', pool]: readonly string[],
  flags: Flags & { readonly class: string; readonly size: string },
): Promise<void> {
  const body = { name: pool, machineClass: flags.class, size: countFlag('--size', flags.size) };
  return change(terminal, [name, ':add-pool'], body, flags);
}

export async function removePool(
  terminal: Terminal,
  [name = '', pool]: readonly string[],
  flags: Flags,
): Promise<void> {
  return change(terminal, [name, ':remove-pool'], { name: pool }, flags);
}

export interface CreateFlags extends Flags {
  readonly size: string;
  readonly workers: string;
  readonly class?: string;
  readonly talos?: string;
  readonly kubernetes?: string;
}

export async function create(terminal: Terminal, name: string, flags: CreateFlags): Promise<void> {
  const workers = countFlag('--workers', flags.workers);
  const versions = { talosVersion: flags.talos, kubernetesVersion: flags.kubernetes };
  const session = await openSession(terminal, flags);
  const body = { name, size: flags.size, workers, machineClass: flags.class, ...versions };
  await send(session, session.api.inTenant('clusters'), body, flags);
  if (workers === 0 && flags.dryRun !== true) {
    terminal.err(
      `${name} has no workers, so pods stay Pending. Add some: quorate cluster add-pool ${name} POOL --class CLASS\n`,
    );
  }
}

function readCount(text: string): [string, number] {
  const [, set, count] = /^([^=]+)=(\d{1,4})$/.exec(text) ?? [];
  if (set === undefined) {
    const next = 'use a value such as gpu=3; for a managed control plane, use quorate cluster resize';
    throw usageError(`${JSON.stringify(text)} is not in SET=COUNT format`, next);
  }
  return [set, Number(count)];
}

async function change(
  terminal: Terminal,
  [name, verb]: readonly [string, string],
  body: object,
  flags: Flags,
): Promise<void> {
  const session = await openSession(terminal, flags);
  return send(session, clusterPath(session, name, verb), body, flags);
}

function send(session: Session, path: string, body: object, flags: Flags): Promise<void> {
  const fetchPreview = (): Promise<SyncPreview> =>
    session.api.post(path, body, { query: { dryRun: 'true' } });
  return runAction(session, { path, body, query: {}, fetchPreview }, flags);
}
