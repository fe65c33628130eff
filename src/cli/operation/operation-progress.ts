/** Shows an operation's steps: redrawn on a terminal, or one line per change in a log. */
import { createColors } from 'picocolors';
import { displayLabel } from '../../domain/shared/display-labels';
import { isFinal, type Operation, type OperationStep } from '../api/api-types';
import { plain } from '../output/plain-text';
import { duration } from '../output/relative-age';
import { fit } from '../output/render-table';
import { canDraw, LiveText } from '../terminal/live-text';
import { wantsColor, type Terminal } from '../terminal/terminal';

type Colors = ReturnType<typeof createColors>;

/** Steps in an unknown state show as not started. */
const MARKS: Readonly<Record<string, (colors: Colors) => string>> = {
  done: (c) => c.green('✓'),
  failed: (c) => c.red('✗'),
  running: (c) => c.cyan('●'),
};
const isBegun = ({ state }: OperationStep): boolean => MARKS[state] !== undefined;

function took(step: Pick<OperationStep, 'startedAt' | 'finishedAt'>, now: number): string {
  const start = Date.parse(step.startedAt ?? '');
  const end = step.finishedAt === null ? now : Date.parse(step.finishedAt);
  return Number.isNaN(start) || Number.isNaN(end) ? '' : duration(end - start);
}

export function headline(operation: Operation): string {
  const { kind, cluster, id, state } = operation;
  return `${kind}${cluster === null ? '' : ` ${cluster}`}: ${state} (operation ${id})`;
}

export class OperationProgress {
  private readonly colors: Colors;
  private readonly screen: LiveText;
  private readonly logged = new Map<string, string>();

  constructor(private readonly terminal: Terminal) {
    this.colors = createColors(wantsColor(terminal, terminal.stderrIsTty));
    this.screen = new LiveText(terminal, (verbatim) => terminal.err({ verbatim }));
  }

  show(operation: Operation): void {
    if (canDraw(this.terminal, this.terminal.stderrIsTty)) {
      this.draw(operation);
    } else {
      this.logChanges(operation);
    }
  }

  /** Prints a notice, such as a lost connection. The next `show` draws below it. */
  note(text: string): void {
    this.screen.leave();
    this.terminal.err(`${text}\n`);
  }

  private draw(operation: Operation): void {
    const now = this.terminal.now();
    const names = operation.steps.map((step) => displayLabel(step.name).length);
    const width = Math.max(0, ...names);
    this.screen.draw([
      this.colors.bold(this.cut(headline(operation))),
      ...operation.steps.map((step) => this.stepLine(step, width, now)),
      ...(operation.message === '' ? [] : [this.colors.dim(this.cut(`  ${plain(operation.message)}`))]),
    ]);
  }

  private stepLine(step: OperationStep, width: number, now: number): string {
    const mark = MARKS[step.state]?.(this.colors) ?? this.colors.dim('○');
    const text = this.cut(
      `${plain(displayLabel(step.name)).padEnd(width)}  ${took(step, now).padStart(4)}  ${plain(step.message)}`,
      4,
    );
    return `  ${mark} ${isBegun(step) ? text : this.colors.dim(text)}`;
  }

  private logChanges(operation: Operation): void {
    const now = this.terminal.now();
    const news = (key: string, text: string): void => {
      if (this.logged.get(key) !== text) {
        this.logged.set(key, text);
        this.terminal.err(`${text}\n`);
      }
    };
    // The caller prints the final result.
    if (!isFinal(operation)) {
      news('operation', headline(operation));
    }
    if (operation.queued) {
      news('queued', `  ${plain(operation.message)}`);
    }
    for (const step of operation.steps.filter(isBegun)) {
      const time = step.finishedAt === null ? '' : ` ${took(step, now)}`;
      const message = step.message === '' ? '' : ` (${plain(step.message)})`;
      news(`step ${step.name}`, `  ${plain(displayLabel(step.name))}: ${step.state}${time}${message}`);
    }
  }

  private cut(text: string, indent = 0): string {
    return fit(plain(text).trimEnd(), this.terminal.columns - indent);
  }
}
