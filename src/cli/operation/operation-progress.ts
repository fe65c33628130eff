/** Shows an operation's steps: redrawn on a terminal, or in a log as each starts, counts and ends. */
import { createColors } from 'picocolors';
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
  skipped: (c) => c.yellow('-'),
  stopped: (c) => c.yellow('-'),
};
const isBegun = ({ state }: OperationStep): boolean => MARKS[state] !== undefined;

function took(step: Pick<OperationStep, 'startedAt' | 'finishedAt'>, now: number): string {
  const start = Date.parse(step.startedAt ?? '');
  const end = step.finishedAt === null ? now : Date.parse(step.finishedAt);
  return Number.isNaN(start) || Number.isNaN(end) ? '' : duration(end - start);
}

const labelOf = ({ label }: OperationStep): string => plain(label);
const countOf = ({ count }: OperationStep): string => (count ? `${count.done}/${count.total}` : '');

/** One line for a step. `status` is its state and duration, unless it is given. */
export function stepText(step: OperationStep, status?: string): string {
  const time = step.finishedAt === null ? '' : ` ${took(step, 0)}`;
  const message = step.message === '' ? '' : ` (${plain(step.message)})`;
  return `  ${labelOf(step)}: ${status ?? `${plain(step.state)}${time}`}${message}`;
}

/** Why an open operation has no running step, or an empty text. A step that a pause or a window holds says so itself. */
function describeWait(operation: Operation): string {
  const { steps, queued, message } = operation;
  if (queued) {
    return message;
  }
  if (isFinal(operation) || steps.length === 0 || steps.some(({ state }) => state === 'running')) {
    return '';
  }
  const held = steps.find((step) => !isBegun(step) && step.message !== '');
  return held?.message ?? (steps.some(isBegun) ? '' : message);
}

export function headline(operation: Operation): string {
  const { kind, cluster, id, state } = operation;
  return `${kind}${cluster === null ? '' : ` ${cluster}`}: ${state} (operation ${id})`;
}

export class OperationProgress {
  private readonly colors: Colors;
  private readonly screen: LiveText;
  private readonly logged = new Map<string, string>();
  private readonly loggedSteps = new Map<string, OperationStep>();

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
    // The result names the machines that were left out, so it is never cut.
    if (operation.state === 'Succeeded' && operation.message !== '') {
      this.note(`  ${plain(operation.message)}`);
    }
  }

  /** Prints a notice, such as a lost connection. The next `show` draws below it. */
  note(text: string): void {
    this.screen.leave();
    this.terminal.err(`${text}\n`);
  }

  private draw(operation: Operation): void {
    const now = this.terminal.now();
    const names = operation.steps.map((step) => labelOf(step).length);
    const width = Math.max(0, ...names);
    this.screen.draw([
      this.colors.bold(this.cut(headline(operation))),
      ...operation.steps.map((step) => this.stepLine(step, width, now)),
      ...(operation.message === '' || operation.state === 'Succeeded'
        ? []
        : [this.colors.dim(this.cut(`  ${plain(operation.message)}`))]),
    ]);
  }

  private stepLine(step: OperationStep, width: number, now: number): string {
    const mark = MARKS[step.state]?.(this.colors) ?? this.colors.dim('○');
    const details = [countOf(step), plain(step.message)].filter(Boolean).join('  ');
    const text = this.cut(`${labelOf(step).padEnd(width)}  ${took(step, now).padStart(4)}  ${details}`, 4);
    return `  ${mark} ${isBegun(step) ? text : this.colors.dim(text)}`;
  }

  private logChanges(operation: Operation): void {
    const wasFollowing = this.logged.size > 0;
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
    for (const step of operation.steps.filter(isBegun)) {
      this.logStep(step, wasFollowing);
    }
    const wait = describeWait(operation);
    if (wait !== '') {
      news('waiting', `  ${plain(wait)}`);
    }
  }

  private logStep(step: OperationStep, wasFollowing: boolean): void {
    const before = this.loggedSteps.get(step.name);
    const print = (line: string): void => this.terminal.err(`${line}\n`);
    this.loggedSteps.set(step.name, step);
    if (before === undefined && wasFollowing && ['done', 'failed'].includes(step.state)) {
      // The step started and ended between two polls.
      print(stepText({ ...step, message: '' }, 'running'));
    }
    if (before?.state !== step.state) {
      print(stepText(step));
    } else if (countOf(before) !== countOf(step)) {
      print(stepText(step, countOf(step) || step.state));
    }
  }

  private cut(text: string, indent = 0): string {
    return fit(plain(text).trimEnd(), this.terminal.columns - indent);
  }
}
