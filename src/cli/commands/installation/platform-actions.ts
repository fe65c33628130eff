import { printOne, type Shape } from '../../output/print-result';
import { relativeAge } from '../../output/relative-age';
import { renderTable } from '../../output/render-table';
import type { Session } from '../session';
import type { Freeze, Installation } from '../../api/api-types';

const shape: Shape<Freeze> = {
  noun: 'platform',
  name: ({ frozen, databaseLoss, recoveryDrill }) =>
    frozen || databaseLoss || recoveryDrill ? 'frozen' : 'open',
  columns: [],
};

function textOf(
  { frozen, since, reason, by, databaseLoss: loss, recoveryDrill }: Freeze,
  now: number,
): string {
  const lines = [
    recoveryDrill &&
      'This installation is a recovery drill. It shows restored records, and cannot change or contact any cluster.\n',
    loss &&
      `Changes are on hold until an operator recovers Quorate's database, which has lost changes that were made between ${loss.since} and ${loss.until}.\n`,
    frozen &&
      `Changes were frozen ${relativeAge(since, now)} ago${by === null ? '' : ` by ${by}`}: ${reason}\n`,
  ];
  return lines.filter(Boolean).join('') || 'Changes are not frozen.\n';
}

/** Any user may read the platform status, so that tenants can see why changes are frozen. */
export async function status(session: Session): Promise<void> {
  await printOne(session, await session.api.get('/freeze'), shape, (freeze) => textOf(freeze, session.now));
}

export async function freeze(session: Session, { reason }: { readonly reason: string }): Promise<void> {
  const frozen = await session.api.put('/freeze', { body: { reason } });
  await printOne(session, frozen, shape, (one) => textOf(one, session.now));
}

export async function unfreeze({ terminal, api }: Session): Promise<void> {
  await api.delete('/freeze');
  terminal.err('Changes are not frozen.\n');
}

const INSTALLATION: Shape<Installation> = { noun: 'platform', name: () => 'installation', columns: [] };

const BACKUPS: Readonly<Record<Installation['backups']['standing'], string>> = {
  Fresh: 'current',
  Due: 'due',
  Missed: 'overdue, see the worker logs',
  Off: 'disabled, no backup store is configured',
};

function installationText({ settings, key, backups }: Installation, now: number): string {
  const table = renderTable(settings, [
    { title: 'SETTING', cell: ({ name }) => name },
    { title: 'VALUE', cell: ({ value, withheld }) => (withheld ? '(set, not shown)' : value) },
    { title: 'SOURCE', cell: ({ source }) => source },
  ]);
  const since = key.since === null ? '' : `, in use for ${relativeAge(key.since, now)}`;
  const newest =
    backups.newestAt === null
      ? ''
      : `; latest ${relativeAge(backups.newestAt, now)} ago, ${backups.kept} retained`;
  return [
    `Encryption key: ${key.keyId}${since}; ${key.behind} of ${key.secrets} secrets use another key`,
    `Platform backups: ${BACKUPS[backups.standing]}${newest}`,
    '',
    table,
  ].join('\n');
}

export async function show(session: Session): Promise<void> {
  const found = await session.api.get('/installation');
  await printOne(session, found, INSTALLATION, (one) => installationText(one, session.now));
}
