import type { Cluster, Operation, UpgradeRun } from '../../api/api-types';
import { printOne } from '../../output/print-result';
import { clusterShape } from '../../output/shapes';
import { confirmName, type Confirmation } from '../../terminal/confirm-name';
import type { Terminal } from '../../terminal/terminal';
import { clusterPath } from './cluster-path';
import { holdText, upgradeRunText } from './cluster-texts';
import { finishOperation, type WaitFlags } from '../operations/finish-operation';
import { showDryRun, type DryRunFlags } from '../dry-run';
import { durationFlag, openSession, secondsFlag, type SessionFlags } from '../session';

export interface ReasonFlags extends SessionFlags {
  readonly reason: string;
}

export async function pause(
  terminal: Terminal,
  name: string,
  { reason, ...flags }: ReasonFlags,
): Promise<void> {
  const session = await openSession(terminal, flags);
  const cluster = await session.api.post<Cluster>(clusterPath(session, name, ':pause'), { reason });
  await printOne(terminal, session.format, cluster, clusterShape(session.now), ({ pause: hold }) =>
    hold === null ? '' : `${name}: paused ${holdText(hold, session.now)}\n`,
  );
  terminal.err(`Next: quorate cluster resume ${name}\n`);
}

export async function resume(
  terminal: Terminal,
  name: string,
  { dryRun, ...flags }: DryRunFlags,
): Promise<void> {
  const session = await openSession(terminal, flags);
  if (dryRun === true) {
    return showDryRun(session, clusterPath(session, name, ':resume'));
  }
  const cluster = await session.api.post<Cluster>(clusterPath(session, name, ':resume'), {});
  const shape = clusterShape(session.now);
  await printOne(terminal, session.format, cluster, shape, () => `${name}: resumed\n`);
}

export async function defragment(
  terminal: Terminal,
  name: string,
  { reason, dryRun, ...flags }: ReasonFlags & DryRunFlags & WaitFlags,
): Promise<void> {
  durationFlag('--timeout', flags.timeout);
  const session = await openSession(terminal, { ...flags, asOperator: true });
  const path = clusterPath(session, name, ':defragment');
  return dryRun === true
    ? showDryRun(session, path, { reason })
    : finishOperation(session, await session.api.post<Operation>(path, { reason }), flags);
}

export async function terminate(
  terminal: Terminal,
  name: string,
  { reason, force, ...flags }: ReasonFlags & WaitFlags & Confirmation & { readonly force?: boolean },
): Promise<void> {
  durationFlag('--timeout', flags.timeout);
  const session = await openSession(terminal, { ...flags, asOperator: true });
  await confirmName(terminal, name, flags);
  const path = clusterPath(session, name, ':terminate');
  return finishOperation(session, await session.api.post<Operation>(path, { reason, force }), flags);
}

export async function setProtection(
  terminal: Terminal,
  name: string,
  flags: SessionFlags,
  verb: 'protect' | 'unprotect',
): Promise<void> {
  const session = await openSession(terminal, flags);
  const cluster = await session.api.post<Cluster>(clusterPath(session, name, `:${verb}`), {});
  const text = `${name}: ${cluster.deletionProtection ? 'protected' : 'no longer protected'} from deletion\n`;
  await printOne(terminal, session.format, cluster, clusterShape(session.now), () => text);
}

export async function rotateCa(
  terminal: Terminal,
  name: string,
  { reason, grace, ...flags }: ReasonFlags & WaitFlags & Confirmation & { readonly grace?: string },
): Promise<void> {
  durationFlag('--timeout', flags.timeout);
  const input = { reason, ...(grace !== undefined && { graceSeconds: secondsFlag('--grace', grace, '7d') }) };
  const session = await openSession(terminal, flags);
  await session.api.get<Cluster>(clusterPath(session, name)); // fail before prompting if the cluster does not exist
  await confirmName(terminal, name, flags, {
    doing: 'rotating the CAs of',
    danger: `You will need to download new kubeconfigs for ${name} and restart pods that use the Kubernetes API.`,
  });
  const operation = await session.api.post<Operation>(clusterPath(session, name, ':rotate-ca'), input);
  return finishOperation(session, operation, flags);
}

async function printRun(
  terminal: Terminal,
  name: string,
  flags: SessionFlags,
  { verb, body }: { readonly verb: string; readonly body?: object },
): Promise<void> {
  const session = await openSession(terminal, flags);
  const path = clusterPath(session, name, `/upgrade${verb}`);
  const run = await (body === undefined
    ? session.api.get<UpgradeRun>(path)
    : session.api.post<UpgradeRun>(path, body));
  const shape = { noun: 'cluster', name: (r: UpgradeRun) => r.cluster, columns: [] };
  await printOne(terminal, session.format, run, shape, (r) => upgradeRunText(r, session.now));
}

export const upgradeStatus = (terminal: Terminal, name: string, flags: SessionFlags): Promise<void> =>
  printRun(terminal, name, flags, { verb: '' });

export const pauseUpgrade = (
  terminal: Terminal,
  name: string,
  { reason, ...flags }: ReasonFlags,
): Promise<void> => printRun(terminal, name, flags, { verb: ':pause', body: { reason } });

export const resumeUpgrade = (terminal: Terminal, name: string, flags: SessionFlags): Promise<void> =>
  printRun(terminal, name, flags, { verb: ':resume', body: {} });

export const abortUpgrade = (
  terminal: Terminal,
  name: string,
  { reason, ...flags }: ReasonFlags,
): Promise<void> => printRun(terminal, name, flags, { verb: ':abort', body: { reason } });
