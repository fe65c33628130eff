import type { ClusterEvent } from './cluster-state.repository';

export const normal = (reason: string, message: string): ClusterEvent => ({
  type: 'Normal',
  reason,
  message,
});

export const warning = (reason: string, message: string): ClusterEvent => ({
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
