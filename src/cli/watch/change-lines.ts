/** Watch output for pipes and logs: the full list, then one line per new or changed item. */
import type { Session } from '../commands/session';
import { columnsOf, documentOf, isTable, tableText } from '../output/print-result';
import type { View } from './view';

export class ChangeLines<T> {
  /** Each item and its last printed text, by name. */
  private reported = new Map<string, { readonly item: T; readonly text: string }>();
  private noted: string | undefined;
  private hasHeader = false;

  constructor(
    private readonly session: Pick<Session, 'terminal' | 'format'>,
    private readonly view: View<T>,
  ) {}

  async show(items: readonly T[], lost: string | undefined): Promise<void> {
    const { terminal, format } = this.session;
    const shape = this.view.shape(terminal.now());
    this.note(lost ?? (items.length === 0 && this.noted === undefined ? shape.none : ''));
    const ordered = this.view.isHistory === true ? [...items].reverse() : items;
    const [header = '', ...rows] = tableText(terminal, format, ordered, shape).split('\n');
    for (const [at, item] of ordered.entries()) {
      const name = shape.name(item);
      const text = this.textOf(item);
      if (this.reported.get(name)?.text !== text) {
        this.reported.set(name, { item, text });
        await this.print(item, [header, rows[at] ?? '']);
      }
    }
    await this.reportDeleted(new Set(items.map((item) => shape.name(item))), shape.noun);
  }

  /** The table cells without ages, which always change. */
  private textOf(item: T): string {
    const { format } = this.session;
    const cells = columnsOf(format, this.view.shape(0)).map(({ cell }) => cell(item));
    return this.view.text?.(item, 0) ?? JSON.stringify(isTable(format) ? cells : item);
  }

  private async print(item: T, [header, row]: readonly [string, string]): Promise<void> {
    const { terminal, format } = this.session;
    if (!isTable(format)) {
      terminal.out(await documentOf(format, item, this.view.shape(0)));
      return;
    }
    terminal.out(this.hasHeader ? `${row}\n` : `${header}\n${row}\n`);
    this.hasHeader = true;
  }

  /** Reports deleted items, except in a history, which lists only the newest. */
  private async reportDeleted(names: ReadonlySet<string>, noun: string): Promise<void> {
    const { terminal, format } = this.session;
    for (const [name, { item }] of [...this.reported].filter(([name]) => !names.has(name))) {
      this.reported.delete(name);
      if (this.view.isHistory === true) {
        continue;
      }
      if (format === 'json' || format === 'yaml') {
        terminal.out(await documentOf(format, { ...item, deleted: true }, this.view.shape(0)));
      } else {
        terminal.err(`${noun}/${name} deleted\n`);
      }
    }
  }

  /** Prints a notice unless it repeats the last one. */
  private note(text: string): void {
    if (text !== '' && text !== this.noted) {
      this.session.terminal.err(`${text}\n`);
    }
    this.noted = text;
  }
}
