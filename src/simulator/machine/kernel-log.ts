import { EventEmitter, once } from 'node:events';

/** The kernel log of one boot. */
export class KernelLog {
  readonly lines: string[] = [];
  private readonly written = new EventEmitter();

  /** As in Talos, each line of the text is a record of its own. */
  write(text: string): void {
    this.lines.push(...text.split('\n'));
    this.written.emit('lines');
  }

  /** Yields every line from the first, until `signal` aborts. */
  async *follow(signal: AbortSignal): AsyncGenerator<string> {
    for (let index = 0; ; index += 1) {
      if (index === this.lines.length) {
        await once(this.written, 'lines', { signal });
      }
      yield this.lines[index] ?? '';
    }
  }
}
