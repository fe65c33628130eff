/** Formats a time for messages: `2026-06-01T12:00:00Z`. */
export const formatTime = (at: Date): string => at.toISOString().replace(/\.\d+/, '');
