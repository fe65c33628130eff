import { storedCauseOf } from './older-members';

test.each([
  [null, 'it is Degraded', 'Degraded'],
  [null, 'the cluster no longer needs this release', 'NotDue'],
  [null, 'restored', 'Restored'],
  [null, 'restored; writes from A until B are lost; not restored again: it may serve', 'Restored'],
  [null, 'no restore was needed: it left the provider with all its data', 'NoRestoreNeeded'],
  [null, 'not restored: the cluster has no verified backup', 'NotRestored'],
  [null, 'restoring', undefined],
  ['NotDue', 'it is Degraded', 'NotDue'],
])('a row with the cause %s and the message "%s" is read as %s', (cause, message, read) => {
  expect(storedCauseOf({ cause, message })).toBe(read);
});
