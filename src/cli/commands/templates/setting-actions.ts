/** Cluster settings as edits of the template. The server checks the values. */
import type { Document } from 'yaml';
import { type Session, countFlag, namesFlag, durationFlag, lifetimeFlag } from '../session';
import type { ChangeFlags } from './run-change';
import { parseLabelChanges } from '../../output/labels';
import { type Edit, editTemplate } from './edit-template';
import { usageError } from '../../cli-error';

export async function labels(
  session: Session,
  cluster: string,
  changes: readonly string[],
  flags: ChangeFlags,
): Promise<void> {
  const edits = Object.entries(parseLabelChanges(changes)).map(([key, value]): Edit => [
    ['labels', key],
    value,
    `label ${key}`,
  ]);
  return editTemplate(session, cluster, () => edits, flags);
}

export async function ttl(
  session: Session,
  cluster: string,
  length: string,
  flags: ChangeFlags,
): Promise<void> {
  const value = length === 'off' ? null : `${lifetimeFlag('the lifetime', length)}s`;
  return editTemplate(session, cluster, () => [[['ttl'], value, 'the lifetime']], flags);
}

export async function backups(
  session: Session,
  cluster: string,
  { interval, ...flags }: ChangeFlags & { readonly interval: string },
): Promise<void> {
  const value =
    interval === 'default'
      ? null
      : {
          interval: ['off', '0'].includes(interval)
            ? '0s'
            : templateDuration('--interval', interval, '15m, 1h or 24h'),
        };
  return editTemplate(
    session,
    cluster,
    () => [[['features', 'backupConfiguration'], value, '--interval']],
    flags,
  );
}

export function upgradeOrder(
  session: Session,
  cluster: string,
  order: string,
  flags: ChangeFlags,
): Promise<void> {
  return editTemplate(
    session,
    cluster,
    () => [[['upgradeOrder'], order === 'normal' ? null : order, 'the order']],
    flags,
  );
}

export function auditLog(
  session: Session,
  cluster: string,
  policy: string,
  flags: ChangeFlags,
): Promise<void> {
  return editTemplate(
    session,
    cluster,
    () => [[['features', 'auditLog'], policy === 'off' ? null : policy, 'the policy']],
    flags,
  );
}

export async function workloadIdentity(
  session: Session,
  cluster: string,
  state: string,
  flags: ChangeFlags,
): Promise<void> {
  if (state !== 'on' && state !== 'off') {
    throw usageError(`expected on or off, not "${state}"`);
  }
  return editTemplate(
    session,
    cluster,
    () => [[['features', 'workloadIdentity'], state === 'on', 'workload identity']],
    flags,
  );
}

export async function authorizedNetworks(
  session: Session,
  cluster: string,
  given: readonly string[],
  flags: ChangeFlags,
): Promise<void> {
  const networks = given.flatMap(namesFlag);
  // An empty list, as from an unset shell variable, must not open the API.
  if (networks.length === 0) {
    throw usageError('no network specified', 'give networks such as 192.0.2.0/24, or all');
  }
  const value = networks.join() === 'all' ? null : networks;
  return editTemplate(
    session,
    cluster,
    () => [[['features', 'authorizedNetworks'], value, 'the networks']],
    // The command names the networks, which is consent to admit them.
    { ...flags, implied: 'open' },
  );
}

interface PoolFlags extends ChangeFlags {
  readonly class?: string;
  readonly maxSurge?: string;
  readonly label?: string;
  readonly taint?: string;
  readonly repair?: string;
  readonly repairAfter?: string;
  readonly maxUnhealthy?: string;
}

/** Reads `KEY=VALUE:EFFECT`, `KEY:EFFECT` and `KEY-`, as kubectl taint does. */
const taintChanges = (text: string): Record<string, string | null> =>
  parseLabelChanges(
    namesFlag(text).map((taint) => taint.replace(/^([^=:]+)[=:].*-$/, '$1-').replace(/^([^=:]+):/, '$1=')),
  );

export async function setPool(
  session: Session,
  cluster: string,
  pool: string,
  flags: PoolFlags,
): Promise<void> {
  const { maxSurge, label = '', taint = '', repair, repairAfter, maxUnhealthy } = flags;
  if (repair !== undefined && repair !== 'on' && repair !== 'off') {
    throw usageError(`expected --repair on or off, not "${repair}"`);
  }
  const edits: Edit[] = [
    [['machineClass', 'name'], flags.class, '--class'],
    [['maxSurge'], maxSurge && countFlag('--max-surge', maxSurge), '--max-surge'],
    [['repair', 'enabled'], repair && repair === 'on', '--repair'],
    [
      ['repair', 'after'],
      repairAfter && templateDuration('--repair-after', repairAfter, '5m or 1h'),
      '--repair-after',
    ],
    [['repair', 'maxUnhealthy'], maxUnhealthy, '--max-unhealthy'],
    ...Object.entries(parseLabelChanges(namesFlag(label))).map(([key, value]): Edit => [
      ['nodeLabels', key],
      value,
      `--label ${key}`,
    ]),
    ...Object.entries(taintChanges(taint)).map(([key, value]): Edit => [
      ['nodeTaints', key],
      value,
      `--taint ${key}`,
    ]),
  ];
  if (edits.every(([, value]) => value === undefined)) {
    throw usageError('nothing to change', 'add a flag such as --class, --label or --taint');
  }
  return editTemplate(session, cluster, () => edits, flags, pool);
}

interface WindowFlags extends ChangeFlags {
  readonly days?: string;
  readonly start?: string;
  readonly timeZone?: string;
  readonly duration?: string;
  readonly excludeDates?: string;
}

export async function setWindow(session: Session, cluster: string, flags: WindowFlags): Promise<void> {
  const { days, start, timeZone, duration, excludeDates } = flags;
  const length = duration === undefined ? undefined : templateDuration('--duration', duration, '2h or 4h30m');
  const fields: Edit[] = [
    [['days'], days === undefined ? undefined : namesFlag(days), '--days'],
    [['start'], start, '--start'],
    [['timeZone'], timeZone, '--time-zone'],
    [['duration'], length, '--duration'],
    [['excludedDates'], excludeDates === undefined ? undefined : namesFlag(excludeDates), '--exclude-dates'],
  ];
  if (fields.every(([, value]) => value === undefined)) {
    throw usageError('nothing to change', 'add --days, --start, --time-zone, --duration or --exclude-dates');
  }
  const edits = (document: Document): Edit[] => {
    if (!document.has('maintenanceWindow') && (start === undefined || timeZone === undefined)) {
      throw usageError(
        'a new maintenance window needs --start and --time-zone',
        'add values such as --start 02:00 --time-zone Europe/Berlin',
      );
    }
    return fields.map(([path, value, flag]) => [['maintenanceWindow', ...path], value, flag]);
  };
  return editTemplate(session, cluster, edits, flags);
}

export function removeWindow(session: Session, cluster: string, flags: ChangeFlags): Promise<void> {
  return editTemplate(session, cluster, () => [[['maintenanceWindow'], null, 'the window']], flags);
}

/** Flags may count days, which templates cannot. */
const templateDuration = (flag: string, text: string, examples: string): string =>
  `${Math.ceil(durationFlag(flag, text, examples) / 1000)}s`;
