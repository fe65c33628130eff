import type { Operation, Options } from '../../api/api-types';
import { usageError } from '../../cli-error';
import { waitForOperation } from '../../operation/wait-for-operation';
import { headline, stepText } from '../../operation/operation-progress';
import { printList, printOne, printText } from '../../output/print-result';
import { bytes } from '../../output/relative-age';
import { eventShape, operationShape, stuckShape, timelineShape } from '../../output/shapes';
import { showList, type WatchFlags } from '../../watch/show';
import { printOperation } from './finish-operation';
import { durationFlag, type Session, limitFlag } from '../session';

interface ListFlags extends WatchFlags {
  readonly cluster?: string;
  readonly limit: string;
}

const read = ({ api }: Session, id: string): Promise<Operation> =>
  api.get('operations/{operation}', { operation: id });

export async function list(session: Session, flags: ListFlags): Promise<void> {
  const limit = limitFlag(session, flags);
  const read = () => session.api.list('operations', { query: { cluster: flags.cluster }, ...limit });
  const view = { kinds: ['Operation'], read, shape: operationShape, isHistory: true } as const;
  await showList(session, view, flags);
}

/** Lists the tenant's stuck objects, or with --all (operators only) those of every tenant. */
export async function stuck(
  session: Session,
  { cluster, all }: { readonly cluster?: string; readonly all?: boolean },
): Promise<void> {
  if (all === true && cluster !== undefined) {
    throw usageError('--all and --cluster are mutually exclusive');
  }
  const found = await (all === true
    ? session.api.list('/stuck')
    : session.api.list('stuck', { query: { cluster } }));
  await printList(session, found, stuckShape(session.now));
}

function operationText(operation: Operation): string {
  const { error, message } = operation;
  const lines = [
    headline(operation),
    ...operation.steps.map((step) => stepText(step)),
    ...(error === null ? [] : [`  error ${error.code}: ${error.message}`]),
    ...(message === '' ? [] : [`  ${message}`]),
  ];
  return `${lines.join('\n')}\n`;
}

export async function get(session: Session, id: string): Promise<void> {
  await printOne(session, await read(session, id), operationShape(session.now), operationText);
}

export async function watch(
  session: Session,
  id: string,
  flags: { readonly timeout: string },
): Promise<void> {
  const timeoutMs = durationFlag('--timeout', flags.timeout);
  const operation = await waitForOperation(session.api, session.terminal, await read(session, id), {
    timeoutMs,
  });
  await printOperation(session, operation, { wasFollowed: true });
}

export async function events(session: Session, flags: ListFlags): Promise<void> {
  const limit = limitFlag(session, flags);
  const read = () => session.api.list('events', { query: { cluster: flags.cluster }, ...limit });
  await showList(session, { kinds: ['Event'], read, shape: eventShape, isHistory: true }, flags);
}

export async function timeline(session: Session, name: string, flags: ListFlags): Promise<void> {
  const limit = limitFlag(session, flags);
  const read = () => session.api.list('clusters/{cluster}/timeline', { cluster: name, ...limit });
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

export async function options(session: Session): Promise<void> {
  await printText(session, await session.api.get('/options'), 'options/installation', optionsText);
}
