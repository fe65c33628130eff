/** `quorate provider drain`, `declare-lost` and `withdraw-loss`. */
import { usageError } from '../../cli-error';
import { isTable, printOne } from '../../output/print-result';
import { confirmName } from '../../terminal/confirm';
import { termsOf, type RolloutFlags } from '../fleet-upgrades/rollout-flags';
import { rolloutShape } from '../fleet-upgrades/rollout-shape';
import type { Session } from '../session';
import { printForeseen, type DryRunFlags } from '../templates/run-change';
import { announcePreview, printPreview, providerPreviewText, readPreview } from './provider-preview';

export async function drain(
  session: Session,
  name: string,
  flags: RolloutFlags & { readonly to: string },
): Promise<void> {
  const input = { name, body: { to: flags.to, ...termsOf(flags) } };
  const action = {
    action: 'drain',
    to: flags.to,
    overridesWindow: String(input.body.overridesWindow === true),
  } as const;
  if (flags.dryRun === true) {
    const stages = await session.api.dryRun('/fleet/providers/{name}:drain', input);
    const preview = await readPreview(session, name, action);
    if (isTable(session.format)) {
      session.terminal.out(providerPreviewText(preview, session.now));
    }
    return printForeseen(session, { ...stages, ...preview });
  }
  await announcePreview(session, name, action);
  await printOne(
    session,
    await session.api.post('/fleet/providers/{name}:drain', input),
    rolloutShape(session.now),
  );
}

interface LossFlags extends DryRunFlags {
  readonly to: string;
  readonly reason: string;
  readonly machinesAreOff?: boolean;
  readonly confirm?: string;
}

export async function declareLost(session: Session, name: string, flags: LossFlags): Promise<void> {
  const { to, reason, machinesAreOff } = flags;
  if (flags.dryRun === true) {
    return printPreview(session, name, { action: 'declare-lost', to });
  }
  if (machinesAreOff !== true) {
    throw usageError(
      `the machines of ${name} must be off, or cut off from workers and clients`,
      'make sure of that, and add --machines-are-off',
    );
  }
  await announcePreview(session, name, { action: 'declare-lost', to });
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

export async function withdrawLoss(session: Session, name: string, flags: DryRunFlags): Promise<void> {
  if (flags.dryRun === true) {
    return printPreview(session, name, { action: 'withdraw-loss' });
  }
  const { api, terminal } = session;
  await api.post('/fleet/providers/{name}:withdraw-loss', { name });
  terminal.err(`The provider ${name} can be used again. Restored clusters stay at their new provider.\n`);
}
