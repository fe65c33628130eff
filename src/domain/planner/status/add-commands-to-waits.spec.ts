import { addCommandsToWaits } from './add-commands-to-waits';

test.each([
  [['booting', 'booting, for apid', 'booting, for apid, cri'], ['booting, for apid, cri']],
  [['booting; no disk', 'booting; no network'], ['booting; no disk; no network']],
  [
    ['booting', 'locked'],
    ['booting', 'locked'],
  ],
])("one machine's waits %j are shown as %j", (messages, expected) => {
  const waiting = messages.map((message) => ({ on: 'a', message }));
  const shown = addCommandsToWaits({ summary: '', next: [], waiting, refused: [] }, 'shop', [], []);
  expect(shown.waiting.map(({ message }) => message)).toEqual(expected);
});
