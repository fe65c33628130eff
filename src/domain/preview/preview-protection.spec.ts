import { down, pool } from '../../../test/support/a-pool';
import { previewProtection } from './preview-protection';

const WITH_SUCCESSOR = { successor: { name: 'z', setId: 'w' } };

test.each([
  ['a Ready worker', pool(2), WITH_SUCCESSOR, ['its successor z is drained and wiped now']],
  [
    'a worker that is down',
    down(pool(2), 'x'),
    WITH_SUCCESSOR,
    ['its successor z is drained and wiped when x is Ready again, and stays until then'],
  ],
  ['a worker without a successor', pool(3), {}, []],
])('protecting %s previews what is destroyed, and when', (_, given, protection, expected) => {
  const consequences = previewProtection(given.build(), 'x', protection);
  expect(consequences.filter(({ destructive }) => destructive).map(({ what }) => what)).toEqual(expected);
});
