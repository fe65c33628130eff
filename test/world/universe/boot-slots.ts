/** The two boot slots of a simulated machine. Each installer run overwrites the slot that is not the default. */

export class BootSlots {
  /** Lets an incident act at the moment when an installer has switched the slots. */
  afterInstall: (() => void) | undefined;
  /** The Talos versions that installers have written in this boot, newest first. */
  private written: readonly { readonly version: string; readonly boots: boolean }[] = [];

  /** Whether the next boot starts a newly installed image. */
  get awaitsReboot(): boolean {
    return this.written.length > 0;
  }

  /** Writes a slot, and makes it the default. */
  install(version: string, boots: boolean): void {
    this.written = [{ version, boots }, ...this.written.slice(0, 1)];
    this.afterInstall?.();
  }

  /** Returns the version that starts: that of the default slot, or else that of the other one. */
  boot(running: string): string {
    const [preferred, other] = this.written;
    this.written = [];
    return preferred?.boots === true ? preferred.version : (other?.version ?? running);
  }
}
