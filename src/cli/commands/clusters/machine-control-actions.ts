import { usageError } from '../../cli-error';
import { printOne } from '../../output/print-result';
import { clusterMachineShape } from '../../output/shapes';
import { confirmName, type Confirmation } from '../../terminal/confirm';
import { finishOperation, type WaitFlags } from '../operations/finish-operation';
import { printForeseen, type DryRunFlags } from '../templates/run-change';
import { durationFlag, type Session } from '../session';
import { printDryRun, refuseIfBlocked, showRisks, warnOfLoss } from './check-request';

type Flags = DryRunFlags & WaitFlags & { readonly reason: string };

export const mark =
  (verb: 'lock' | 'keep') =>
  async (session: Session, cluster: string, machine: string, flags: Flags): Promise<void> => {
    const route = `clusters/{cluster}/machines/{machine}:${verb}` as const;
    const input = { cluster, machine, body: { reason: flags.reason } };
    const preview = session.api
      .post(route, { ...input, query: { dryRun: true } })
      .then(({ consequences = [] }) => ({ consequences }));
    if (flags.dryRun === true) {
      return printForeseen(session, await preview);
    }
    warnOfLoss(session.terminal, await preview);
    await printOne(session, await session.api.post(route, input), clusterMachineShape(session.now));
  };

export const unmark =
  (verb: 'unlock' | 'unkeep') =>
  async (session: Session, cluster: string, machine: string): Promise<void> => {
    const route = `clusters/{cluster}/machines/{machine}:${verb}` as const;
    await printOne(
      session,
      await session.api.post(route, { cluster, machine }),
      clusterMachineShape(session.now),
    );
  };

export async function forceDelete(
  session: Session,
  cluster: string,
  machine: string,
  flags: Flags & Pick<Confirmation, 'confirm'> & { readonly destroy?: boolean },
): Promise<void> {
  const { reason, destroy = false } = flags;
  if (!destroy && flags.confirm !== undefined) {
    throw usageError('--confirm applies only to --destroy', 'add --destroy, or remove --confirm');
  }
  const route = 'clusters/{cluster}/machines/{machine}:force-end';
  const input = { cluster, machine, body: { reason, ...(destroy && { destroy }) } };
  if (flags.dryRun === true) {
    return printForeseen(session, await session.api.dryRun(route, input));
  }
  if (destroy) {
    showRisks(session.terminal, await session.api.dryRun(route, input));
    await confirmName(session.terminal, machine, flags, {
      noun: 'machine',
      doing: 'destroying',
      danger: `Check at the provider that the VM ${machine} still exists.`,
    });
  }
  await printOne(session, await session.api.post(route, input), clusterMachineShape(session.now));
}

/** Requests a replacement or a repair, which the planner then checks and runs. */
export const request =
  (verb: 'remediate' | 'restart-kubelet' | 'reboot' | 'power-cycle') =>
  async (session: Session, cluster: string, machine: string, flags: Flags): Promise<void> => {
    durationFlag('--timeout', flags.timeout);
    const route = `clusters/{cluster}/machines/{machine}:${verb}` as const;
    const input = { cluster, machine, body: { reason: flags.reason } };
    const code = verb === 'remediate' ? 'REPLACEMENT_REFUSED' : 'ACTION_REFUSED';
    if (flags.dryRun === true) {
      return printDryRun(session, session.api.dryRun(route, input), code, cluster);
    }
    await refuseIfBlocked(session.api.dryRun(route, input), code, cluster);
    return finishOperation(session, await session.api.post(route, input), flags);
  };

export async function powerCycle(
  session: Session,
  cluster: string,
  machine: string,
  flags: Flags & Pick<Confirmation, 'confirm'> & { readonly override?: boolean },
): Promise<void> {
  if (flags.override !== true) {
    if (flags.confirm !== undefined) {
      throw usageError('--confirm applies only to --override', 'add --override, or remove --confirm');
    }
    return request('power-cycle')(session, cluster, machine, flags);
  }
  durationFlag('--timeout', flags.timeout);
  const route = 'clusters/{cluster}/machines/{machine}:power-cycle';
  const input = { cluster, machine, body: { reason: flags.reason, override: cluster } };
  const preview = await session.api.dryRun(route, input);
  if (flags.dryRun === true) {
    return printDryRun(session, Promise.resolve(preview), 'ACTION_REFUSED', cluster);
  }
  await refuseIfBlocked(Promise.resolve(preview), 'ACTION_REFUSED', cluster);
  showRisks(session.terminal, preview);
  await confirmName(session.terminal, cluster, flags, {
    doing: 'overriding a safety check of',
    danger: `This may interrupt the Kubernetes API of ${cluster}.`,
  });
  return finishOperation(session, await session.api.post(route, input), flags);
}
