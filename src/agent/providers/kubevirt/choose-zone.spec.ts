import type { WorkRequest } from '../../sdk/infra-provider';
import { chooseZone } from './choose-zone';

const choose = (closed: string, full?: string): string | undefined => {
  const request = { id: 'new', peerFailureDomains: ['c'], ordinal: 0, controlPlane: true };
  const closedFailureDomains = closed.split('');
  return chooseZone(
    ['a', 'b', 'c'],
    { ...request, closedFailureDomains } as unknown as WorkRequest,
    [],
    full,
  );
};

test.each([
  ['a', undefined, 'b'],
  ['', 'a', 'b'],
  ['b', 'a', 'a'],
  ['ab', 'a', 'c'],
  ['abc', 'a', 'a'],
])('with the closed zones [%s] and the full zone %s, a member goes to %s', (closed, full, zone) => {
  expect(choose(closed, full)).toBe(zone);
});

test('with every zone closed, the request fails', () => {
  expect(() => choose('abc')).toThrow('every zone is closed');
});
