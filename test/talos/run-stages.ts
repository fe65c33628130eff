/** Runs stages in order and prints one result line for each. */
export interface Stage {
  readonly name: string;
  readonly run: () => Promise<void>;
  /** For cleanup. Other stages are skipped after a failure. */
  readonly runsAfterFailure?: () => boolean;
}

export interface Reporter {
  readonly print: (line: string) => void;
  /** Called after a failure, before cleanup removes the evidence. */
  readonly diagnose: () => Promise<string>;
}

/** @returns whether every stage passed. */
export async function runStages(stages: readonly Stage[], { print, diagnose }: Reporter): Promise<boolean> {
  let [passed, failed] = [0, 0];
  for (const { name, run, runsAfterFailure } of stages) {
    if (failed > 0 && runsAfterFailure?.() !== true) {
      print(`SKIP ${name}`);
      continue;
    }
    const start = Date.now();
    const label = (): string => `${name} (${Math.round((Date.now() - start) / 1000)} s)`;
    try {
      await run();
      passed += 1;
      print(`PASS ${label()}`);
    } catch (error) {
      failed += 1;
      print(`FAIL ${label()}: ${describeError(error)}`);
      print(await diagnose().catch(describeError));
    }
  }
  print(`${passed} passed, ${failed} failed, ${stages.length - passed - failed} skipped`);
  return failed === 0;
}

export function describeError(error: unknown): string {
  if (!(error instanceof Error)) {
    return String(error);
  }
  return error.cause === undefined
    ? error.message
    : `${error.message}\n  Cause: ${describeError(error.cause)}`;
}
