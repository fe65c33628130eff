/** An expected failure. Its message names the fix, so it is printed without a stack trace. */
export class StartError extends Error {}

export function log(text: string): void {
  process.stderr.write(`quorate: ${text}\n`);
}

export const errorCode = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? 'unknown error';

export const errorMessage = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);

export function logFailure(error: unknown): void {
  const stack = error instanceof Error && !(error instanceof StartError) ? error.stack : undefined;
  log(stack ?? errorMessage(error));
}
