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
  /** Decides whether a failed stage runs again. */
  readonly shouldRetry?: () => Promise<boolean>;
}

/** @returns whether every stage passed at its first attempt. */
export async function runStages(stages: readonly Stage[], reporter: Reporter): Promise<boolean> {
  let [passed, failed, retries] = [0, 0, 0];
  for (const stage of stages) {
    if (failed > 0 && stage.runsAfterFailure?.() !== true) {
      reporter.print(`SKIP ${stage.name}`);
      continue;
    }
    let hasPassed = await attempt(stage, reporter);
    while (!hasPassed && (await reporter.shouldRetry?.()) === true) {
      retries += 1;
      hasPassed = await attempt(stage, reporter);
    }
    passed += Number(hasPassed);
    failed += Number(!hasPassed);
  }
  const summary = `${passed} passed, ${failed} failed, ${stages.length - passed - failed} skipped`;
  reporter.print(retries > 0 ? `${summary}; retries: ${retries}` : summary);
  return failed + retries === 0;
}

async function attempt({ name, run }: Stage, { print, diagnose }: Reporter): Promise<boolean> {
  const start = Date.now();
  const label = (): string => `${name} (${Math.round((Date.now() - start) / 1000)} s)`;
  try {
    await run();
    print(`PASS ${label()}`);
    return true;
  } catch (error) {
    print(`FAIL ${label()}: ${describeError(error)}`);
    print(await diagnose().catch(describeError));
    return false;
  }
}

export function describeError(error: unknown): string {
  if (!(error instanceof Error)) {
    return String(error);
  }
  return error.cause === undefined
    ? error.message
    : `${error.message}\n  Cause: ${describeError(error.cause)}`;
}
