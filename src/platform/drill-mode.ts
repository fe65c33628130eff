/**
 * Whether this process belongs to a recovery drill. It learns that from its database, before it reads any record, and stays
 * in drill mode until it exits. Every adapter that reaches outside calls `refuse` first.
 */
import { refusalInDrill } from '../domain/backups/recovery-drill';

class DrillMode {
  private hasEntered = false;
  private listener: (() => void) | undefined;

  get isOn(): boolean {
    return this.hasEntered;
  }

  enter(): void {
    this.hasEntered = true;
    this.listener?.();
  }

  /** The listener runs before the database connection that revealed the drill is used. */
  onEnter(listener: () => void): void {
    this.listener = listener;
  }

  /** @throws DomainError `refused` RECOVERY_DRILL in drill mode. */
  refuse(action: string): void {
    if (this.isOn) {
      throw refusalInDrill(action);
    }
  }
}

export const drillMode = new DrillMode();
