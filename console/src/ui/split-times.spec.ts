import { splitTimes } from './split-times';

test.each([
  ['it waits until 2027-01-08T04:30:00Z.', ['2027-01-08T04:30:00Z']],
  [
    'from 2027-01-08T04:30:00.123Z to 2027-01-09T00:00:00Z',
    ['2027-01-08T04:30:00.123Z', '2027-01-09T00:00:00Z'],
  ],
  ['support ends on 2027-01-08', []],
  ['paused by ann: 2027-99-99T99:99:99Z', []],
])('"%s" has the times %j, and loses no text', (message, times) => {
  const parts = splitTimes(message);
  expect(parts.filter(({ isTime }) => isTime).map(({ text }) => text)).toEqual(times);
  expect(parts.map(({ text }) => text).join('')).toBe(message);
});
