interface Observation {
  readonly cpuTime: string;
  /** The server answers HTTP, though it is not ready. */
  readonly answers: boolean;
}

/** Tells a server that starts slowly, as on a loaded host, from one that is stuck. */
export class StartProgress {
  private last: Observation = { cpuTime: '', answers: false };

  constructor(private progressAt: number) {}

  /** Once the server answers, its CPU time says nothing: the readiness probes use some too. */
  note(seen: Observation, now: number): void {
    if (seen.answers ? !this.last.answers : seen.cpuTime !== this.last.cpuTime) {
      this.progressAt = now;
    }
    this.last = seen;
  }

  stalledMs(now: number): number {
    return now - this.progressAt;
  }
}
