import { printOne, type Shape } from '../../output/print-result';
import { relativeAge } from '../../output/relative-age';
import { renderTable } from '../../output/render-table';
import type { Terminal } from '../../terminal/terminal';
import { openSession, type SessionFlags } from '../session';

interface Freeze {
  readonly frozen: boolean;
  readonly since: string | null;
  readonly reason: string | null;
  readonly by: string | null;
}

const shape: Shape<Freeze> = {
  noun: 'platform',
  name: ({ frozen }) => (frozen ? 'frozen' : 'open'),
  columns: [],
};

const textOf = ({ frozen, since, reason, by }: Freeze, now: number): string =>
  frozen
    ? `Changes were frozen ${relativeAge(since, now)} ago${by === null ? '' : ` by ${by}`}: ${reason}\n`
    : 'Changes are not frozen.\n';

/** Any user may read the platform status, so that tenants can see why changes are frozen. */
export async function status(terminal: Terminal, flags: SessionFlags): Promise<void> {
  const { api, format, now } = await openSession(terminal, flags);
  await printOne(terminal, format, await api.get<Freeze>('freeze'), shape, (freeze) => textOf(freeze, now));
}

export async function freeze(
  terminal: Terminal,
  { reason, ...flags }: SessionFlags & { readonly reason: string },
): Promise<void> {
  const { api, format, now } = await openSession(terminal, flags);
  const frozen = await api.put<Freeze>('freeze', { reason });
  await printOne(terminal, format, frozen, shape, (one) => textOf(one, now));
}

export async function unfreeze(terminal: Terminal, flags: SessionFlags): Promise<void> {
  const { api } = await openSession(terminal, flags);
  await api.delete('freeze');
  terminal.err('Changes are not frozen.\n');
}

interface Installation {
  readonly settings: readonly {
    readonly name: string;
    readonly source: string;
    readonly value: string | null;
    readonly withheld: boolean;
  }[];
  readonly key: {
    readonly keyId: string;
    readonly since: string | null;
    readonly secrets: number;
    readonly behind: number;
  };
  readonly backups: {
    readonly standing: 'Fresh' | 'Due' | 'Missed' | 'Off';
    readonly newestAt: string | null;
    readonly kept: number;
  };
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

export async function show(terminal: Terminal, flags: SessionFlags): Promise<void> {
  const { api, format, now } = await openSession(terminal, flags);
  const found = await api.get<Installation>('installation');
  await printOne(terminal, format, found, INSTALLATION, (one) => installationText(one, now));
}
