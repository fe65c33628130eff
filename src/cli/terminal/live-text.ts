/** Redraws lines in place. The cursor stays visible, so nothing needs restoring on exit. */
import type { Terminal } from './terminal';

export const canDraw = ({ env }: Pick<Terminal, 'env'>, isTty: boolean): boolean =>
  isTty && env['TERM'] !== 'dumb';

export class LiveText {
  private drawn = 0;

  constructor(
    private readonly terminal: Pick<Terminal, 'rows'>,
    private readonly write: (text: string) => void,
  ) {}

  draw(lines: readonly string[]): void {
    // Lines that scrolled off the screen cannot be redrawn.
    const room = Math.max(2, this.terminal.rows - 1);
    const hidden = lines.length - room + 1;
    const shown = hidden > 1 ? [...lines.slice(0, -hidden), `… ${hidden} more lines`] : lines;
    // Move up over the previous output and clear it.
    const back = this.drawn === 0 ? '' : `\u001b[${this.drawn}A\u001b[J`;
    this.write(`${back}${shown.join('\n')}\n`);
    this.drawn = shown.length;
  }

  /** Keeps the current output, so that the next is drawn below it. */
  leave(): void {
    this.drawn = 0;
  }
}
