import type { ClusterMachine, Operation } from '../../api/api-types';
import { printOne } from '../../output/print-result';
import { clusterMachineShape } from '../../output/shapes';
import type { Terminal } from '../../terminal/terminal';
import { clusterPath } from '../clusters/cluster-path';
import { finishOperation, type WaitFlags } from '../operations/finish-operation';
import { showDryRun, type DryRunFlags } from '../dry-run';
import { durationFlag, openSession } from '../session';

export type MarkVerb = 'lock' | 'unlock' | 'keep' | 'unkeep' | 'force-end';
export type MarkFlags = DryRunFlags & { readonly reason?: string };

const verbPath = (machine: string, verb: string): string =>
  `/machines/${encodeURIComponent(machine)}:${verb}`;

export async function mark(
  terminal: Terminal,
  [cluster, machine]: readonly [string, string],
  verb: MarkVerb,
  { reason, dryRun, ...flags }: MarkFlags,
): Promise<void> {
  const session = await openSession(terminal, flags);
  const path = clusterPath(session, cluster, verbPath(machine, verb));
  const body = reason === undefined ? {} : { reason };
  if (dryRun === true) {
    return showDryRun(session, path, body);
  }
  const marked = await session.api.post<ClusterMachine>(path, body);
  await printOne(terminal, session.format, marked, clusterMachineShape(session.now));
}

/** Requests a replacement or a repair, which the planner then checks and runs. */
export async function request(
  terminal: Terminal,
  [cluster, machine]: readonly [string, string],
  verb: 'remediate' | 'restart-kubelet' | 'reboot' | 'power-cycle',
  { reason, dryRun, ...flags }: DryRunFlags & WaitFlags & { readonly reason: string },
): Promise<void> {
  durationFlag('--timeout', flags.timeout);
  const session = await openSession(terminal, flags);
  const path = clusterPath(session, cluster, verbPath(machine, verb));
  return dryRun === true
    ? showDryRun(session, path, { reason })
    : finishOperation(session, await session.api.post<Operation>(path, { reason }), flags);
}
