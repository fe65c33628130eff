/** Previews a request before it is sent, so that one that the planner would refuse fails at once. */
import type { Foreseen } from '../../api/api-types';
import { ApiError } from '../../api/read-problem';
import { CliError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import type { Terminal } from '../../terminal/terminal';
import type { Session } from '../session';
import { dryRunText } from '../templates/preview-text';
import { printForeseen } from '../templates/run-change';

type RefusalCode = 'ACTION_REFUSED' | 'REPLACEMENT_REFUSED';

/** The planner waits for a fresh etcd member list, and a replacement waits through a hold. */
const isAwaited = (reason: string, code: string): boolean =>
  reason.startsWith('Membership') ||
  (code === 'REPLACEMENT_REFUSED' && ['Paused', 'PlatformFrozen', 'PlatformRestored'].includes(reason));

/** Fails with the code and exit status that the refused operation would have had. */
export async function refuseIfBlocked(
  preview: Promise<Foreseen>,
  code: RefusalCode,
  cluster: string,
): Promise<void> {
  const { blocked } = await preview.catch((error: unknown): Partial<Foreseen> => {
    // A repeated request conflicts with its own operation, which the request itself then returns.
    if (error instanceof ApiError && error.status === 409) {
      return {};
    }
    throw error;
  });
  if (blocked !== undefined && (blocked.overridable || !isAwaited(blocked.reason, code))) {
    throw new CliError(`a safety check refuses this, so nothing was requested [${code}]`, {
      exitCode: EXIT.operationFailed,
      why: [blocked.message],
      next: blocked.overridable
        ? 'to see the risk and accept it, repeat the command with --override'
        : code === 'ACTION_REFUSED'
          ? `quorate fleet control-plane ${cluster}`
          : `quorate cluster explain ${cluster}`,
    });
  }
}

/** Answers `--dry-run`, and fails if the request would. */
export async function printDryRun(
  session: Session,
  preview: Promise<Foreseen>,
  code: RefusalCode,
  cluster: string,
): Promise<void> {
  await printForeseen(session, await preview);
  await refuseIfBlocked(preview, code, cluster);
}

export const showRisks = (terminal: Terminal, preview: Foreseen): void =>
  terminal.err(dryRunText(preview, terminal).verbatim);

/** Shows the preview if a machine would be wiped. */
export function warnOfLoss(terminal: Terminal, preview: Foreseen): void {
  if (preview.consequences.some(({ destructive }) => destructive)) {
    showRisks(terminal, preview);
  }
}
