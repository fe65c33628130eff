/** Sends a config to a machine. Talos quotes config values in its errors, so they are redacted. */
import { redactMessage } from '../../../domain/machine-config/secrets/redact-message';
import { DomainError } from '../../../domain/shared/errors';
import type { ConfigMode, ConfigVerdict, TalosMachines } from '../../ports/talos-machines';
import type { RenderedConfig } from './render-for-machine';

export async function sendConfig(
  talos: TalosMachines,
  { target, text, faults }: Pick<RenderedConfig, 'target' | 'text' | 'faults'>,
  mode: ConfigMode,
): Promise<ConfigVerdict> {
  try {
    const { outcome, message }: ConfigVerdict =
      faults.length > 0
        ? { outcome: 'rejected', message: faults.join('; ') }
        : await talos.applyConfig(target, text, mode);
    return { outcome, message: outcome === 'applied' ? '' : redactMessage(message, text) };
  } catch (error) {
    // Drop the error's cause, which has the unredacted message and would be logged.
    throw error instanceof DomainError
      ? new DomainError(error.kind, error.code, redactMessage(error.message, text))
      : error;
  }
}
