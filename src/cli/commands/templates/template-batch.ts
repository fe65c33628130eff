/** Runs a command for several templates. One's failure does not stop the others, and the exit code covers all. */
import { CliError, CliExit } from '../../cli-error';
import { EXIT, type ExitCode } from '../../exit-codes';
import { isTable, printForPrograms, tableText, type Shape } from '../../output/print-result';
import { findTemplates, onlyFile, type FoundTemplate } from '../../template/find-templates';
import { readTemplate, type TemplateBody } from '../../template/read-template';
import type { Session } from '../session';

export interface FilesFlags {
  readonly file: readonly string[];
}

/** Acts on one template, and returns a word for its result. */
export type TemplateStep = (session: Session, body: TemplateBody) => Promise<string>;

interface Outcome {
  readonly file: string;
  readonly cluster: string | null;
  result: string;
  exitCode: ExitCode;
  /** What the command prints for this file alone. */
  output?: unknown;
  error?: unknown;
}

const SHAPE: Shape<Outcome> = {
  noun: 'cluster',
  name: ({ cluster }) => cluster ?? '',
  columns: [
    { title: 'CLUSTER', cell: ({ cluster }) => cluster ?? '-' },
    { title: 'RESULT', cell: ({ result }) => result },
    { title: 'FILE', cell: ({ file }) => file },
  ],
};

/** A template's step was done, and has a result with an exit code of its own. */
export class StepExit extends CliExit {
  constructor(
    exitCode: ExitCode,
    readonly result: string,
  ) {
    super(exitCode);
  }
}

export class TemplateBatch {
  private readonly session: Session;
  private readonly entries: readonly { readonly body: FoundTemplate['body']; readonly outcome: Outcome }[];

  constructor(session: Session, templates: readonly FoundTemplate[]) {
    this.session = { ...session, api: session.api.withPatience() };
    this.entries = templates.map(({ file, cluster, body }) => ({
      body,
      outcome: { file, cluster: cluster ?? null, result: 'skipped', exitCode: EXIT.ok },
    }));
  }

  get hasFailed(): boolean {
    return this.entries.some(({ outcome }) => isFailure(outcome));
  }

  /** Runs the step for each template that has not failed. With `isQuiet`, only a failure names its file. */
  async run(step: TemplateStep, { isQuiet = false } = {}): Promise<void> {
    const { terminal, format } = this.session;
    for (const { body, outcome } of this.entries.filter((entry) => !isFailure(entry.outcome))) {
      const collect = (output: unknown): void => void (outcome.output = output);
      if (isTable(format) && !isQuiet) {
        terminal.out(`# ${outcome.file}\n`);
      }
      try {
        if (body instanceof CliError) {
          throw body;
        }
        outcome.result = await step({ ...this.session, collect }, body);
      } catch (error) {
        await this.record(outcome, error);
      }
    }
  }

  /** Prints each cluster's result. Throws unless all have succeeded. */
  async finish(consequence = ''): Promise<void> {
    await this.report();
    const outcomes = this.entries.map(({ outcome }) => outcome);
    const failed = outcomes.filter(isFailure);
    const [first] = failed;
    if (first !== undefined) {
      throw new CliError(`${failed.length} of ${outcomes.length} templates failed${consequence}`, {
        exitCode: failed.every(({ exitCode }) => exitCode === first.exitCode) ? first.exitCode : EXIT.failed,
        why: failed.map(({ file }) => file),
      });
    }
    if (outcomes.some(({ exitCode }) => exitCode === EXIT.different)) {
      throw new CliExit(EXIT.different);
    }
  }

  private async record(outcome: Outcome, error: unknown): Promise<void> {
    if (error instanceof StepExit) {
      Object.assign(outcome, { result: error.result, exitCode: error.exitCode });
      return;
    }
    if (!(error instanceof CliError) || error.exitCode === EXIT.interrupted) {
      await this.report();
      throw error;
    }
    Object.assign(outcome, { result: 'failed', exitCode: error.exitCode, error: error.document() });
    const { terminal, format } = this.session;
    if (format !== 'json' && format !== 'yaml') {
      terminal.err(`${outcome.file}: ${error.lines().join('\n')}\n`);
    }
  }

  private async report(): Promise<void> {
    const { terminal, format } = this.session;
    const items = this.entries.map(({ outcome }) => outcome);
    if (isTable(format)) {
      terminal.out(`\n${tableText(terminal, format, items, SHAPE)}`);
    }
    await printForPrograms(this.session, { items });
  }
}

const isFailure = ({ error }: Outcome): boolean => error !== undefined;

/** A single file gets the step's own output and errors, without a summary. */
export async function forEachTemplate(
  session: Session,
  flags: FilesFlags,
  step: TemplateStep,
): Promise<void> {
  const file = onlyFile(session.terminal, flags.file);
  if (file !== undefined) {
    await step(session, await readTemplate(session.terminal, file));
    return;
  }
  const batch = new TemplateBatch(session, await findTemplates(session.terminal, flags.file));
  await batch.run(step);
  await batch.finish();
}
