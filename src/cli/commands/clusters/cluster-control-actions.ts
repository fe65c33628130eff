import { WAIT_MINUTES } from '../../default-wait';
import { printOne, printText } from '../../output/print-result';
import { clusterShape } from '../../output/shapes';
import { confirmName, shouldAsk, type Confirmation } from '../../terminal/confirm';
import { holdText, upgradeRunText } from './cluster-texts';
import { finishOperation, type WaitFlags } from '../operations/finish-operation';
import { durationFlag, lifetimeFlag, secondsFlag, type Session } from '../session';
import { printDryRun, refuseIfBlocked, showRisks } from './check-request';
import { type DryRunFlags, printForeseen } from '../templates/run-change';
import { expiryLines } from '../../output/expiry-text';

export interface ReasonFlags {
  readonly reason: string;
}

export async function pause(session: Session, name: string, { reason }: ReasonFlags): Promise<void> {
  const cluster = await session.api.post('clusters/{cluster}:pause', { cluster: name, body: { reason } });
  await printOne(session, cluster, clusterShape(session.now), ({ pause: hold }) =>
    hold === null ? '' : `${name}: paused ${holdText(hold, session.now)}\n`,
  );
  session.terminal.err(`Next: quorate cluster resume ${name}\n`);
}

export async function resume(session: Session, name: string, { dryRun }: DryRunFlags): Promise<void> {
  if (dryRun === true) {
    return printForeseen(session, await session.api.dryRun('clusters/{cluster}:resume', { cluster: name }));
  }
  const cluster = await session.api.post('clusters/{cluster}:resume', { cluster: name });
  const shape = clusterShape(session.now);
  await printOne(session, cluster, shape, () => `${name}: resumed\n`);
}

export async function defragment(
  session: Session,
  name: string,
  { reason, dryRun, ...flags }: ReasonFlags & DryRunFlags & WaitFlags,
): Promise<void> {
  durationFlag('--timeout', flags.timeout);
  const input = { cluster: name, body: { reason } };
  const preview = session.api.dryRun('clusters/{cluster}:defragment', input);
  if (dryRun === true) {
    return printDryRun(session, preview, 'ACTION_REFUSED', name);
  }
  await refuseIfBlocked(preview, 'ACTION_REFUSED', name);
  return finishOperation(session, await session.api.post('clusters/{cluster}:defragment', input), flags);
}

interface TerminateFlags extends ReasonFlags, WaitFlags, Confirmation {
  readonly force?: boolean;
  readonly allowUnprotected?: boolean;
}

export async function terminate(
  session: Session,
  name: string,
  { reason, force, allowUnprotected, ...flags }: TerminateFlags,
): Promise<void> {
  durationFlag('--timeout', flags.timeout);
  await confirmName(session.terminal, name, flags);
  return finishOperation(
    session,
    await session.api.post('clusters/{cluster}:terminate', {
      cluster: name,
      body: { reason, force, allowUnprotected },
    }),
    flags,
  );
}

export async function extend(
  session: Session,
  name: string,
  { ttl }: { readonly ttl: string },
): Promise<void> {
  const body = { ttlSeconds: lifetimeFlag('--ttl', ttl) };
  const cluster = await session.api.post('clusters/{cluster}:extend', { cluster: name, body });
  const text = `${expiryLines(cluster, session.terminal.now()).join('')}\n`;
  await printOne(session, cluster, clusterShape(session.now), () => text);
}

export const setProtection =
  (verb: 'protect' | 'unprotect') =>
  async (session: Session, name: string): Promise<void> => {
    const cluster = await session.api.post(`clusters/{cluster}:${verb}`, { cluster: name });
    const text = `${name}: ${cluster.deletionProtection ? 'protected' : 'no longer protected'} from deletion\n`;
    await printOne(session, cluster, clusterShape(session.now), () => text);
  };

interface RotationFlags {
  readonly grace?: string;
  readonly replaceDiscoveryIdentity?: boolean;
  readonly replaceSigningKey?: boolean;
}

/** A new signing key makes the rotation wait for an hour before the switch at most, and for one after it. */
const rotationTimeout = (graceSeconds = 0, replacesSigningKey = false): string =>
  `${WAIT_MINUTES + Math.ceil(graceSeconds / 60) + (replacesSigningKey ? 120 : 0)}m`;

export async function rotateCa(
  session: Session,
  name: string,
  {
    reason,
    grace,
    replaceDiscoveryIdentity,
    replaceSigningKey,
    dryRun,
    ...flags
  }: ReasonFlags & RotationFlags & DryRunFlags & Partial<WaitFlags> & Confirmation,
): Promise<void> {
  const graceSeconds = grace === undefined ? undefined : secondsFlag('--grace', grace, '7d');
  const { timeout = rotationTimeout(graceSeconds, replaceSigningKey) } = flags;
  durationFlag('--timeout', timeout);
  const body = {
    reason,
    ...(graceSeconds !== undefined && { graceSeconds }),
    ...(replaceDiscoveryIdentity === true && { replaceDiscoveryIdentity }),
    ...(replaceSigningKey === true && { replaceSigningKey }),
  };
  const input = { cluster: name, body };
  if (dryRun === true) {
    return printForeseen(session, await session.api.dryRun('clusters/{cluster}:rotate-ca', input));
  }
  if (flags.confirm === undefined && shouldAsk(session.terminal, flags)) {
    showRisks(session.terminal, await session.api.dryRun('clusters/{cluster}:rotate-ca', input));
  }
  const tokens = replaceSigningKey === true ? ' Its service-account token Secrets will stop working.' : '';
  await confirmName(session.terminal, name, flags, {
    doing: 'rotating the CAs of',
    danger: `You will need to download new kubeconfigs for ${name}, except those that renew themselves.${tokens}`,
  });
  return finishOperation(session, await session.api.post('clusters/{cluster}:rotate-ca', input), {
    ...flags,
    timeout,
  });
}

/** Shows a cluster's rollout, after the action if there is one. */
export const rollout =
  (action?: 'pause' | 'resume' | 'abort') =>
  async (session: Session, cluster: string, { reason }: ReasonFlags): Promise<void> => {
    const run = await (action === undefined
      ? session.api.get('clusters/{cluster}/upgrade', { cluster })
      : session.api.post(`clusters/{cluster}/upgrade:${action}`, { cluster, body: { reason } }));
    await printText(session, run, `cluster/${run.cluster}`, () => upgradeRunText(run, session.now));
  };
