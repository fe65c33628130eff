/** `quorate fleet move`. A move is no operation of the tenant, so waiting polls the control plane. */
import type { CallOptions } from '../../api/routes';
import { CliError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import { follow } from '../../operation/follow';
import { confirmYes, shouldAsk } from '../../terminal/confirm';
import { durationFlag, type Session } from '../session';
import { printForeseen } from '../templates/run-change';

interface MoveFlags {
  readonly to: string;
  readonly reason: string;
  readonly overrideWindow?: boolean;
  readonly dryRun?: boolean;
  readonly yes?: boolean;
  readonly wait?: boolean;
  readonly timeout: string;
}

export async function move(session: Session, cluster: string, flags: MoveFlags): Promise<void> {
  const { api, terminal } = session;
  const { to, reason, overrideWindow = false } = flags;
  const timeoutMs = durationFlag('--timeout', flags.timeout);
  const input = { cluster, body: { to, reason, overrideWindow } };
  await printForeseen(
    session,
    await api.post('clusters/{cluster}:move', { ...input, query: { dryRun: 'true' } }),
  );
  if (flags.dryRun === true) {
    return;
  }
  if (shouldAsk(terminal, flags)) {
    await confirmYes(terminal);
  }
  await api.post('clusters/{cluster}:move', input);
  const next = `quorate fleet control-plane ${cluster} --tenant ${(await api.target()).tenant}`;
  if (flags.wait !== true) {
    terminal.err(`Requested the move of ${cluster} to ${to}\nNext: ${next}\n`);
    return;
  }
  terminal.err(`Moving ${cluster} to ${to}\n`);
  await follow(
    terminal,
    {
      first: false,
      read: (call) => hasMoved(session, cluster, to, call),
      isOver: (isMoved) => isMoved,
      show: () => undefined,
      note: (text) => terminal.err(`${text}\n`),
      late: () => ({ message: `the move did not end within ${flags.timeout}`, why: 'it continues' }),
      resume: next,
    },
    { timeoutMs },
  );
  terminal.err(`Moved ${cluster} to ${to}\n`);
}

/** @throws CliError if the move has halted, or another has replaced it. */
async function hasMoved({ api }: Session, cluster: string, to: string, call: CallOptions): Promise<boolean> {
  const plane = await api.get('clusters/{cluster}/control-plane', { cluster, ...call });
  const move = plane.move ?? undefined;
  if (move !== undefined && move.to !== to) {
    throw new CliError(`${move.by} replaced the move with one to ${move.to}`);
  }
  if (move?.state === 'halted') {
    throw new CliError('the move halted, and the cluster keeps serving', {
      exitCode: EXIT.operationFailed,
      why: [move.message ?? ''],
      next: 'remove the cause and repeat this command, or move the cluster back',
    });
  }
  return move?.state === 'done';
}
