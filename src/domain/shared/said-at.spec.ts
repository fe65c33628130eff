import { saidAt } from './said-at';

test('formats a time as ISO 8601 without milliseconds', () => {
  expect(saidAt(new Date('2026-06-01T12:00:00.123Z'))).toBe('2026-06-01T12:00:00Z');
});
