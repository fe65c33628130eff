/** Sends a cluster change: previews it with --dry-run, and asks for consent to its effects. */
import type { SyncPreview, Foreseen } from '../../api/api-types';
import { ApiError } from '../../api/read-problem';
import { CliError } from '../../cli-error';
import { plain } from '../../output/plain-text';
import { isTable, printText } from '../../output/print-result';
import { finishOperation, finishUnchanged, type WaitFlags } from '../operations/finish-operation';
import { changesText, dryRunText } from './preview-text';
import { durationFlag, type Session } from '../session';
import { printSyncPreview, resultOf, warn } from './template-views';
import type { Input } from '../../api/routes';
import { shouldAsk } from '../../terminal/confirm';
import { kindsOfEffects, type Effect } from '../../../domain/shared/effect';
import { askConsent, effectLine, isAccepted, needsAnswer, type ConsentFlags } from './ask-consent';
import type { NamedInput } from '../../../domain/shared/name-inputs';
import { inFlagTerms } from './in-flag-terms';
import { repeatIfStale } from './repeat-if-stale';

export interface DryRunFlags {
  readonly dryRun?: boolean;
}

export interface ChangeFlags extends DryRunFlags, WaitFlags, ConsentFlags {
  readonly previewToken?: string;
  readonly destroy?: boolean;
}

export function printForeseen(session: Session, foreseen: Pick<Foreseen, 'consequences'>): Promise<void> {
  return printText(session, foreseen, 'foreseen/change', () => dryRunText(foreseen, session.terminal));
}

type ChangeRoute =
  | 'clusters'
  | 'templates:sync'
  | `clusters/{cluster}:${'scale' | 'add-pool' | 'remove-pool'}`;

/** A file is not synced again after a conflict, because it would undo the other change. */
export function runChange<R extends ChangeRoute>(
  session: Session,
  route: R,
  input: Input<'post', R>,
  flags: ChangeFlags,
  inputs: readonly NamedInput[] = [],
): Promise<void> {
  const send = async (): Promise<void> =>
    (await startChange(session, route, input, flags, inputs)).finish(session, flags);
  return route === 'templates:sync' || flags.previewToken !== undefined
    ? send()
    : repeatIfStale(session.terminal, send);
}

export interface StartedChange {
  /** `started`, `unchanged`, or what a dry run would do. */
  readonly result: string;
  /** Waits for the operation if asked to, and prints it. */
  readonly finish: (session: Session, flags: WaitFlags) => Promise<void>;
}

type SyncInput = Input<'post', 'templates:sync'>;

export const startSync = (session: Session, input: SyncInput, flags: ChangeFlags): Promise<StartedChange> =>
  startChange(session, 'templates:sync', input, flags, []);

/** Throws if the sync would be refused, or needs a consent for which nobody can be asked. */
export async function checkSync(
  { api, terminal }: Session,
  input: SyncInput,
  flags: ChangeFlags,
): Promise<void> {
  const preview = await api.dryRun('templates:sync', input);
  refuseDestruction(preview, flags);
  const unaccepted = preview.effects.filter(({ kind }) => !isAccepted(kind, flags));
  if (unaccepted.length > 0 && !needsAnswer(terminal, unaccepted, flags)) {
    throw new ApiError(409, {
      title: 'The change needs consent',
      code: 'CONSENT_REQUIRED',
      detail: unaccepted.map(effectLine).join('; '),
      help: `rerun the command with --accept ${kindsOfEffects(preview.effects).join()}`,
    });
  }
}

async function startChange<R extends ChangeRoute>(
  session: Session,
  given: R,
  typed: Input<'post', R>,
  flags: ChangeFlags,
  inputs: readonly NamedInput[],
): Promise<StartedChange> {
  const { terminal, api } = session;
  // These routes differ only in their input, which the signature has checked.
  const route = given as 'templates:sync';
  const input = typed as Input<'post', 'templates:sync'>;
  const named = <T extends Pick<SyncPreview, 'warnings'>>(call: Promise<T>): Promise<T> =>
    given === 'templates:sync' ? call : inFlagTerms(inputs, call);
  durationFlag('--timeout', flags.timeout);
  if (flags.dryRun === true) {
    const preview = await named(api.dryRun(route, input));
    await printSyncPreview(session, preview);
    refuseDestruction(preview, flags);
    return { result: resultOf(preview), finish: () => Promise.resolve() };
  }
  // A template's preview does not throw if the sync is refused: the sync itself reports that. Only a dry run takes noRevert.
  const preview = await (given === 'templates:sync' && input.query?.noRevert === undefined
    ? api.post('templates:preview', input)
    : named(api.dryRun(route, input)));
  refuseDestruction(preview, flags);
  if (given === 'templates:sync') {
    printChanges(session, preview, flags);
  }
  const query = { ...input.query, ...(await confirmChange(session, preview, flags)) };
  const { warnings, ...operation } = await named(api.post(route, { ...input, query }));
  warn(terminal, warnings);
  return {
    result: operation.unchanged ? 'unchanged' : 'started',
    finish: async (own, wait) => {
      await (operation.unchanged ? finishUnchanged : finishOperation)(own, operation, wait);
      hintAtWorkers(own, preview, given === 'templates:sync');
    },
  };
}

export const addPoolCommand = (cluster: string): string =>
  `quorate cluster pool add ${cluster} POOL --class CLASS`;

/** A managed control plane runs no pods, so a new cluster without a pool cannot be used yet. */
function hintAtWorkers(
  { terminal }: Session,
  { action, managed, groups, cluster }: SyncPreview,
  isFile: boolean,
): void {
  if (action === 'create' && managed && !groups.some(({ role }) => role === 'worker')) {
    const next = isFile ? 'Add a Workers document to the template.' : `Add some: ${addPoolCommand(cluster)}`;
    terminal.err(`${cluster} has no workers, so pods stay Pending. ${next}\n`);
  }
}

function printChanges({ terminal, format }: Session, preview: SyncPreview, flags: ChangeFlags): void {
  const isChanged = preview.action === 'update' && preview.changes.length + (preview.fields?.length ?? 0) > 0;
  if (isChanged && (isTable(format) || shouldAsk(terminal, flags))) {
    terminal.err(changesText(preview, terminal));
  }
}

/** Names the effects, and asks for consent on a terminal. The preview token limits that consent to what was shown. */
async function confirmChange(
  { terminal }: Session,
  { consequences, effects, token, keptWorkers = [] }: SyncPreview,
  flags: ChangeFlags,
): Promise<{ readonly accept?: string | undefined; readonly previewToken: string | undefined }> {
  if (token === null) {
    return { previewToken: flags.previewToken };
  }
  // A person also confirms the wipes that need no consent: those of a scale-down, and of an earlier change.
  const shown = [
    ...consequences.flatMap(({ what, destructive }): Effect[] =>
      destructive ? [{ kind: 'destroy', what }] : [],
    ),
    ...effects.filter(({ kind }) => kind !== 'destroy'),
  ];
  const isAsked = needsAnswer(terminal, flags.previewToken === undefined ? shown : effects, flags);
  // Otherwise nothing will be changed, and the server's refusal names the effects.
  if (isAsked || effects.every(({ kind }) => isAccepted(kind, flags))) {
    shown.forEach((effect) => terminal.err(`${effectLine(effect)}\n`));
    keptWorkers.forEach((name) => terminal.err(`Keeps: ${plain(name)}, whose removal is withdrawn\n`));
  }
  const isBound =
    shouldAsk(terminal, flags) || shown.length + keptWorkers.length > 0 || flags.destroy === false;
  return {
    accept: await askConsent(terminal, effects, flags, isAsked),
    previewToken: flags.previewToken ?? (isBound ? token : undefined),
  };
}

function refuseDestruction(
  { consequences }: Pick<SyncPreview, 'consequences'>,
  { destroy }: ChangeFlags,
): void {
  const why = consequences.filter(({ destructive }) => destructive).map(({ what }) => plain(what));
  if (destroy === false && why.length > 0) {
    throw new CliError('this change would wipe machines or delete data; nothing was changed', {
      why,
      next: 'keep them in the template, or run it without --no-destroy',
    });
  }
}
