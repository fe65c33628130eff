import { EventEmitter, once } from 'node:events';

/** The kernel log of one boot. */
export class KernelLog {
  readonly records: { readonly at: Date; readonly text: string }[] = [];
  readonly bootedAt = new Date();
  private readonly written = new EventEmitter();

  /** As in Talos, each line of the text is a record of its own. */
  write(text: string): void {
    this.records.push(...text.split('\n').map((line) => ({ at: new Date(), text: line })));
    this.written.emit('lines');
  }

  /** Yields every line from the first, until `signal` aborts. */
  async *follow(signal: AbortSignal): AsyncGenerator<string> {
    for (let index = 0; ; index += 1) {
      if (index === this.records.length) {
        await once(this.written, 'lines', { signal });
      }
      yield this.records[index]?.text ?? '';
    }
  }
}
