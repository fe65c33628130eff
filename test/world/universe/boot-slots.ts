/** The two boot slots of a simulated machine. Each installer run overwrites the slot that is not the default. */
interface Slot {
  readonly version: string;
  readonly boots: boolean;
}

export class BootSlots {
  /** Lets an incident act at the moment when an installer has switched the slots. */
  afterInstall: (() => void) | undefined;
  /** Talos does not find the image in the other slot, so it refuses a Rollback. */
  refusesRollback = false;
  /** The default slot, and the other one. `running` stands for the image that has booted. */
  private slots: readonly [Slot | 'running', Slot | 'running' | undefined] = ['running', undefined];

  /** Whether the next boot starts another image than the running one. */
  get awaitsReboot(): boolean {
    return this.slots[0] !== 'running';
  }

  /** Writes a slot, and makes it the default. */
  install(version: string, boots: boolean): void {
    this.slots = [{ version, boots }, this.slots[0]];
    this.afterInstall?.();
  }

  /** Talos's Rollback makes the other slot the default, whatever it holds. False if it is empty. */
  flip(): boolean {
    const [preferred, other] = this.slots;
    if (other === undefined || this.refusesRollback) {
      return false;
    }
    this.slots = [other, preferred];
    return true;
  }

  /** Returns the version that starts: that of the default slot, or else that of the other one, to which Talos reverts. */
  boot(running: string): string {
    const resolve = (slot: Slot | 'running'): Slot =>
      slot === 'running' ? { version: running, boots: true } : slot;
    const preferred = resolve(this.slots[0]);
    const other = this.slots[1] && resolve(this.slots[1]);
    const [booted, spare] = preferred.boots || other === undefined ? [preferred, other] : [other, preferred];
    this.slots = ['running', spare];
    return booted.version;
  }
}
