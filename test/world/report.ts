/** Prints the result of each scenario and mutant as soon as it is known. */

export interface Result {
  readonly name: string;
  /** How many plans were replayed from a support bundle. */
  readonly replayedPlans?: number;
  /** Absent if it passed. */
  readonly failure?: string;
  /** How a mutant was detected. */
  readonly caught?: string;
  /** The exemptions that applied in a scenario. */
  readonly exemptions?: readonly string[];
}

export class Report {
  passed = 0;
  failed = 0;

  constructor(private readonly isJson: boolean) {}

  add(result: Result): void {
    const { name, failure, caught } = result;
    if (failure === undefined) {
      this.passed += 1;
    } else {
      this.failed += 1;
    }
    if (this.isJson) {
      console.log(JSON.stringify(result));
    } else if (failure !== undefined) {
      console.log(`${name} failed: ${failure}`);
    } else if (caught !== undefined) {
      console.log(`${name} ${caught}`);
    }
  }

  /** Text for people. JSON output omits it. */
  say(text: string): void {
    if (!this.isJson) {
      console.log(text);
    }
  }
}
