/** `quorate provider drain`, `declare-lost` and `withdraw-loss`. */
import { usageError } from '../../cli-error';
import { printOne } from '../../output/print-result';
import { confirmName } from '../../terminal/confirm';
import { termsOf, type RolloutFlags } from '../fleet-upgrades/rollout-flags';
import { rolloutShape } from '../fleet-upgrades/rollout-shape';
import type { Session } from '../session';
import { printForeseen } from '../templates/run-change';

export async function drain(
  session: Session,
  name: string,
  flags: RolloutFlags & { readonly to: string },
): Promise<void> {
  const input = { name, body: { to: flags.to, ...termsOf(flags) } };
  if (flags.dryRun === true) {
    return printForeseen(session, await session.api.dryRun('/fleet/providers/{name}:drain', input));
  }
  await printOne(
    session,
    await session.api.post('/fleet/providers/{name}:drain', input),
    rolloutShape(session.now),
  );
}

interface LossFlags {
  readonly to: string;
  readonly reason: string;
  readonly machinesAreOff?: boolean;
  readonly confirm?: string;
}

export async function declareLost(session: Session, name: string, flags: LossFlags): Promise<void> {
  const { to, reason, machinesAreOff } = flags;
  if (machinesAreOff !== true) {
    throw usageError(
      `the machines of ${name} must be off, or cut off from workers and clients`,
      'make sure of that, and add --machines-are-off',
    );
  }
  await confirmName(session.terminal, name, flags, {
    doing: 'declaring the loss of',
    noun: 'provider',
    danger: `This restores the clusters of ${name} at ${to}. They lose all changes since their newest backups.`,
  });
  const body = { to, reason, machinesAreOff, confirm: name };
  const rollout = await session.api.post('/fleet/providers/{name}:declare-lost', { name, body });
  await printOne(session, rollout, rolloutShape(session.now));
  session.terminal.err(`Next: quorate fleet upgrade clusters ${rollout.id}\n`);
}

export async function withdrawLoss({ api, terminal }: Session, name: string): Promise<void> {
  await api.post('/fleet/providers/{name}:withdraw-loss', { name });
  terminal.err(`The provider ${name} can be used again. Restored clusters stay at their new provider.\n`);
}
