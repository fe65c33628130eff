import { windowText } from './window-text';

test.each([
  [[], 'Sat at 04:30 UTC, for 4 h'],
  [['2027-11-27', '2027-12-25'], 'Sat at 04:30 UTC, for 4 h, except on 2027-11-27, 2027-12-25'],
])('a window with the excluded dates %j reads "%s"', (excludedDates, text) => {
  const window = { start: '04:30', timeZone: 'UTC', durationSeconds: 14_400, excludedDates };
  expect(windowText({ ...window, days: ['sat'] })).toBe(text);
});
