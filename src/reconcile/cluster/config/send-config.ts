/** Sends a config to a machine. Talos quotes config values in its errors, so they are redacted. */
import { redactMessage } from '../../../domain/machine-config/secrets/redact-message';
import { DomainError } from '../../../domain/shared/errors';
import type { ConfigMode, ConfigVerdict } from '../../ports/talos-machines';
import type { Lease } from '../../runtime/lease';
import type { StepTools } from '../step-tools';
import type { RenderedConfig } from './render-for-machine';

/** The minimum time for which the reconcile lease stays valid after the database has confirmed it. */
const LEASE_CERTAIN_MS = 20_000;

/**
 * Talos has no fencing, and the lease may have expired while this process was suspended. A late config could undo a newer
 * one, or put secrets on a wiped machine.
 */
async function requireLease({ store, now }: StepTools, lease: Lease): Promise<void> {
  const askedAt = now();
  await store.confirmLease(lease);
  if (now().getTime() - askedAt.getTime() > LEASE_CERTAIN_MS) {
    throw new DomainError(
      'unavailable',
      'STEP_TIMED_OUT',
      'the config was not sent, because the lease may have expired',
    );
  }
}

export async function sendConfig(
  tools: StepTools,
  lease: Lease,
  { target, text, faults }: Pick<RenderedConfig, 'target' | 'text' | 'faults'>,
  mode: ConfigMode,
): Promise<ConfigVerdict> {
  await requireLease(tools, lease);
  try {
    const { outcome, message }: ConfigVerdict =
      faults.length > 0
        ? { outcome: 'rejected', message: faults.join('; ') }
        : await tools.talos.applyConfig(target, text, mode);
    return { outcome, message: outcome === 'applied' ? '' : redactMessage(message, text) };
  } catch (error) {
    // Drop the error's cause, which has the unredacted message and would be logged.
    throw error instanceof DomainError
      ? new DomainError(error.kind, error.code, redactMessage(error.message, text))
      : error;
  }
}
