/** Waits for a started operation, or prints the command that waits for it, and then prints the operation. */
import { isFinal, type Halt, type Operation } from '../../api/api-types';
import { headline } from '../../operation/operation-progress';
import { refuseHalts } from '../../operation/report-halts';
import { waitForOperation } from '../../operation/wait-for-operation';
import { isReady, waitForReady } from '../../operation/wait-for-ready';
import { isTable, printOne } from '../../output/print-result';
import { operationShape } from '../../output/shapes';
import { durationFlag, type Session } from '../session';

export interface WaitFlags {
  readonly wait?: boolean;
  readonly timeout: string;
}

export async function finishOperation(session: Session, started: Operation, flags: WaitFlags): Promise<void> {
  const { terminal, api } = session;
  const timeoutMs = durationFlag('--timeout', flags.timeout);
  const operation =
    flags.wait === true
      ? { ...started, ...(await waitForOperation(api, terminal, started, { timeoutMs })) }
      : started;
  await printOperation(session, operation, { wasFollowed: flags.wait === true });
  const hint = nextCommand(operation);
  if (hint !== undefined) {
    terminal.err(`Next: ${hint}\n`);
  }
}

/** Prints an operation's summary, unless the progress display has already printed it on the same terminal. */
export async function printOperation(
  session: Session,
  operation: Operation,
  { wasFollowed }: { readonly wasFollowed: boolean },
): Promise<void> {
  const { terminal, format, now } = session;
  const isOnScreen = wasFollowed && terminal.stdoutIsTty && terminal.stderrIsTty;
  if (!isTable(format) || !isOnScreen) {
    await printOne(session, operation, operationShape(now), (o) => `${headline(o)}\n`);
  }
}

function nextCommand({ state, kind, cluster, id }: Operation): string | undefined {
  if (state !== 'Succeeded') {
    return `quorate operation watch ${id}`;
  }
  return kind === 'create' && cluster !== null ? kubeconfigOf(cluster) : undefined;
}

const kubeconfigOf = (cluster: string): string =>
  `quorate cluster kubeconfig ${cluster} --file ${cluster}.kubeconfig`;

/**
 * After a sync without changes, waits for an earlier operation that still runs, or else for the cluster to be ready.
 * The wait fails if a change of the tenant is halted. The caller has printed the server's warning of each halt.
 */
export async function finishUnchanged(
  session: Session,
  latest: Operation & { readonly halts: readonly Halt[] },
  flags: WaitFlags,
): Promise<void> {
  const { terminal, api, now } = session;
  const name = latest.cluster ?? '';
  const { halts } = latest;
  if (flags.wait === true) {
    refuseHalts(name, halts, `nothing to change, but an earlier change to ${name} is halted`);
  }
  if (!isFinal(latest)) {
    terminal.err(`Unchanged: the template is already being applied to ${name}\n`);
    return finishOperation(session, latest, flags);
  }
  const timeoutMs = durationFlag('--timeout', flags.timeout);
  const first = await api.get('clusters/{cluster}', { cluster: name });
  const cluster = flags.wait === true ? await waitForReady(api, terminal, first, { timeoutMs }) : first;
  const text = `${name}: unchanged, ${cluster.state}\n`;
  await printOne(session, latest, operationShape(now), () => text);
  const isSettled = isReady(cluster) && halts.length === 0;
  terminal.err(`Next: ${isSettled ? kubeconfigOf(name) : `quorate cluster explain ${name}`}\n`);
}
