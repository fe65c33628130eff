import { printText } from '../../output/print-result';
import { relativeAge } from '../../output/relative-age';
import { renderTable } from '../../output/render-table';
import type { Session } from '../session';
import type { Freeze, Installation } from '../../api/api-types';

function print(session: Session, found: Freeze): Promise<void> {
  const isHeld = found.frozen || found.databaseLoss || found.recoveryDrill;
  return printText(session, found, `platform/${isHeld ? 'frozen' : 'open'}`, () =>
    textOf(found, session.now),
  );
}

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
  await print(session, await session.api.get('/freeze'));
}

export async function freeze(session: Session, { reason }: { readonly reason: string }): Promise<void> {
  await print(session, await session.api.put('/freeze', { body: { reason } }));
}

export async function unfreeze({ terminal, api }: Session): Promise<void> {
  await api.delete('/freeze');
  terminal.err('Changes are not frozen.\n');
}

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
  await printText(session, found, 'platform/installation', (one) => installationText(one, session.now));
}
