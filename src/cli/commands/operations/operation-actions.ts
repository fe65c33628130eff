import { displayLabel } from '../../../domain/shared/display-labels';
import type { Event, Operation, Options, StuckObject, TimelineEntry } from '../../api/api-types';
import { usageError } from '../../cli-error';
import { waitForOperation } from '../../operation/wait-for-operation';
import { headline } from '../../operation/operation-progress';
import { printList, printOne } from '../../output/print-result';
import { bytes } from '../../output/relative-age';
import { eventShape, operationShape, stuckShape, timelineShape } from '../../output/shapes';
import type { Terminal } from '../../terminal/terminal';
import { showList, type WatchFlags } from '../../watch/show';
import { clusterPath } from '../clusters/cluster-path';
import { printOperation } from './finish-operation';
import { durationFlag, openSession, type Session, type SessionFlags } from '../session';

interface ListFlags extends WatchFlags {
  readonly cluster?: string;
  readonly limit: string;
}

function limitOf({ limit }: ListFlags): number {
  const count = Number(limit);
  if (!Number.isInteger(count) || count < 1) {
    throw usageError(`--limit ${limit} is not a valid row count`);
  }
  return count;
}

const read = ({ api }: Session, id: string): Promise<Operation> =>
  api.get<Operation>(api.inTenant(`operations/${encodeURIComponent(id)}`));

export async function list(terminal: Terminal, flags: ListFlags): Promise<void> {
  const limit = limitOf(flags);
  const session = await openSession(terminal, flags);
  const { api } = session;
  const read = () => api.list<Operation>(api.inTenant('operations'), { cluster: flags.cluster }, limit);
  const view = { kinds: ['Operation'], read, shape: operationShape, isHistory: true } as const;
  await showList(session, view, flags);
}

/** Lists the tenant's stuck objects, or with --all (operators only) those of every tenant. */
export async function stuck(
  terminal: Terminal,
  { cluster, all, ...flags }: SessionFlags & { readonly cluster?: string; readonly all?: boolean },
): Promise<void> {
  if (all === true && cluster !== undefined) {
    throw usageError('--all and --cluster are mutually exclusive');
  }
  const { api, format, now } = await openSession(terminal, flags);
  const found = await (all === true
    ? api.list<StuckObject>('stuck')
    : api.list<StuckObject>(api.inTenant('stuck'), { cluster }));
  await printList(terminal, format, found, stuckShape(now));
}

function operationText(operation: Operation): string {
  const { error, message } = operation;
  const lines = [
    headline(operation),
    ...operation.steps.map(
      (s) => `  ${displayLabel(s.name)}: ${s.state}${s.message === '' ? '' : ` (${s.message})`}`,
    ),
    ...(error === null ? [] : [`  error ${error.code}: ${error.message}`]),
    ...(message === '' ? [] : [`  ${message}`]),
  ];
  return `${lines.join('\n')}\n`;
}

export async function get(terminal: Terminal, id: string, flags: SessionFlags): Promise<void> {
  const session = await openSession(terminal, flags);
  await printOne(
    terminal,
    session.format,
    await read(session, id),
    operationShape(session.now),
    operationText,
  );
}

export async function watch(
  terminal: Terminal,
  id: string,
  flags: SessionFlags & { readonly timeout: string },
): Promise<void> {
  const timeoutMs = durationFlag('--timeout', flags.timeout);
  const session = await openSession(terminal, flags);
  const operation = await waitForOperation(session.api, terminal, await read(session, id), { timeoutMs });
  await printOperation(session, operation, { wasFollowed: true });
}

export async function events(terminal: Terminal, flags: ListFlags): Promise<void> {
  const limit = limitOf(flags);
  const session = await openSession(terminal, flags);
  const { api } = session;
  const read = () => api.list<Event>(api.inTenant('events'), { cluster: flags.cluster }, limit);
  await showList(session, { kinds: ['Event'], read, shape: eventShape, isHistory: true }, flags);
}

export async function timeline(terminal: Terminal, name: string, flags: ListFlags): Promise<void> {
  const limit = limitOf(flags);
  const session = await openSession(terminal, flags);
  const path = clusterPath(session, name, '/timeline');
  const read = () => session.api.list<TimelineEntry>(path, {}, limit);
  const kinds = ['Cluster', 'Operation', 'Event'];
  await showList(session, { kinds, read, shape: timelineShape, isHistory: true }, flags);
}

/** Lists Talos releases by minor version, newest first. Those that managed control planes cannot use are separate. */
function talosLines({ managedControlPlanes, talosVersions }: Options): string[] {
  const minorOf = (version: string): string => version.split('.', 2).join('.');
  const isForAll = (v: (typeof talosVersions)[number]): boolean =>
    !managedControlPlanes || v.managed !== null;
  const newestFirst = [...talosVersions].reverse().filter(isForAll);
  const minors = [...new Set(newestFirst.map((v) => minorOf(v.version)))];
  const ownOnly = talosVersions.filter((v) => !isForAll(v)).map((v) => v.version);
  return [
    ...minors.map((minor) => {
      const [newest, ...older] = newestFirst.filter((v) => minorOf(v.version) === minor);
      const { min = '', max = '' } =
        (managedControlPlanes ? newest?.managed : undefined) ?? newest?.kubernetes ?? {};
      const more =
        older.length === 0
          ? ''
          : `; ${older.length} earlier Talos ${older.length === 1 ? 'patch' : 'patches'}`;
      return `  ${newest?.version ?? minor}  (Kubernetes ${min} to ${max}${more})`;
    }),
    ...(ownOnly.length === 0 ? [] : [`  ${ownOnly.join(', ')}  (own machines only)`]),
  ];
}

function optionsText(options: Options): string {
  const lines = [
    `Managed control planes: ${options.managedControlPlanes ? 'on' : 'off'}`,
    `Managed providers: ${options.providers.join(', ') || 'none'}`,
    'Sizes',
    ...options.sizes.map(
      (s) =>
        `  ${s.name}: ${s.machines} x ${s.cpus} CPU, ${bytes(s.memoryBytes)} memory, ${bytes(s.diskBytes)} disk${s.description ? `. ${s.description}` : ''}`,
    ),
    'Talos versions',
    ...talosLines(options),
  ];
  return `${lines.join('\n')}\n`;
}

export async function options(terminal: Terminal, flags: SessionFlags): Promise<void> {
  const { api, format } = await openSession(terminal, flags);
  const shape = { noun: 'options', name: () => 'installation', columns: [] };
  await printOne(terminal, format, await api.get<Options>('options'), shape, optionsText);
}
