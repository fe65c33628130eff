import { formatTime } from './format-time';

test('formats a time as ISO 8601 without milliseconds', () => {
  expect(formatTime(new Date('2026-06-01T12:00:00.123Z'))).toBe('2026-06-01T12:00:00Z');
});
