import { DomainError } from '../../domain/shared/errors';
import type { EventDraft } from '../../domain/shared/event-draft';

export const normal = (reason: string, message: string): EventDraft => ({
  type: 'Normal',
  reason,
  message,
});

export const warning = (reason: string, message: string): EventDraft => ({
  type: 'Warning',
  reason,
  message,
});

const MAX_MESSAGE = 500;

/** Cleans a machine's error text for storage and display: one line, without NUL characters. */
export function oneLine(text: string): string {
  return text
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .trim()
    .slice(0, MAX_MESSAGE);
}

/** Returns why the action failed, or undefined. An error that is no DomainError is a bug, and is thrown. */
export async function failureText(action: Promise<unknown>): Promise<string | undefined> {
  try {
    await action;
    return undefined;
  } catch (error) {
    if (!(error instanceof DomainError)) {
      throw error;
    }
    return oneLine(error.message);
  }
}
