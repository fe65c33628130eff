import type { Revocation } from '../../api/api-types';
import { CliError, usageError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import { isTable, printForPrograms, printList } from '../../output/print-result';
import { confirmYes, shouldAsk } from '../../terminal/confirm';
import { namesFlag, type Session } from '../session';
import { accessShape } from './access-shape';
import { revocationText } from './revocation-text';

interface ScopeFlags {
  readonly allTenants?: boolean;
}

export async function list(session: Session, { allTenants = false }: ScopeFlags): Promise<void> {
  const entries = await (allTenants ? session.api.list('/access') : session.api.list('access'));
  await printList(session, entries, accessShape(session.now, { withTenant: allTenants }));
}

interface RevokeFlags extends ScopeFlags {
  readonly keep?: string;
  readonly dryRun?: boolean;
  readonly yes?: boolean;
}

export async function revoke(session: Session, person: string, flags: RevokeFlags): Promise<void> {
  const { api, terminal, now } = session;
  const keep = namesFlag(flags.keep ?? '');
  const send = (body: { person: string; previewed?: string[] }, dryRun: boolean): Promise<Revocation> => {
    const input = { body: { ...body, keep }, query: { dryRun } };
    return flags.allTenants === true ? api.post('/access:revoke', input) : api.post('access:revoke', input);
  };
  if (flags.dryRun === true) {
    return print(session, await send({ person }, true), 'preview');
  }
  if (flags.yes === true) {
    return print(session, await send({ person }, false), 'result');
  }
  const preview = await send({ person }, true);
  const items = preview.tenants.flatMap((one) => one.items);
  if (!items.some(({ action }) => action === 'end')) {
    return print(session, preview, 'preview');
  }
  terminal.err(revocationText(preview, 'preview', now));
  if (!shouldAsk(terminal, flags)) {
    throw usageError(`revoking ${person} requires confirmation`, 'rerun the command with --yes');
  }
  if (items.some(({ action, isKeepable }) => isKeepable && action === 'end')) {
    terminal.err('To spare a token that a pipeline uses, answer no and add --keep NAME.\n');
  }
  await confirmYes(terminal);
  const previewed = items.map(({ entry }) => entry.key);
  const done = await send({ person: preview.person, previewed }, false);
  await print(session, done, 'result');
  refuseUnseen(done);
}

async function print(session: Session, revocation: Revocation, stage: 'preview' | 'result'): Promise<void> {
  if (isTable(session.format)) {
    session.terminal.out(revocationText(revocation, stage, session.now));
  }
  await printForPrograms(session, revocation);
}

function refuseUnseen({ person, tenants }: Revocation): void {
  if (tenants.some(({ items }) => items.some(({ action }) => action === 'unseen'))) {
    throw new CliError(
      `${person} has lost their own access, but what they created after the preview still works`,
      {
        exitCode: EXIT.conflict,
        next: 'run the command again',
      },
    );
  }
}
