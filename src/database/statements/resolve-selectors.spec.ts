import type { ClusterRecords } from './read-cluster-records';
import { resolveSelectors } from './resolve-selectors';

const GPU = { gpu: 'yes' };
const CLASS = { className: 'gpu' };

/** A pool with the members a, b and c, of which a no longer matches its selector. */
function resolve(source: object, replicas: number, marks: object[] = []): unknown {
  const records = {
    sets: [{ id: 'w', role: 'worker', sourceKind: 'class', source, replicas }],
    classes: [{ name: 'gpu', selector: GPU }],
    machines: ['a', 'b', 'c'].map((id) => ({
      id,
      machineSetId: 'w',
      requestId: null,
      labels: id === 'a' ? {} : GPU,
    })),
    matching: [{ id: 'free', labels: GPU }],
    named: [],
    marks,
  };
  return resolveSelectors(records as unknown as ClusterRecords).sets[0]?.source;
}

test('of two dropped workers, the one that still matches would return first', () => {
  expect(resolve(CLASS, 1)).toEqual({ machineIds: ['b'], unselectedIds: ['c', 'a'] });
});

test.each([
  ['keep', ['a']],
  ['lock', ['a']],
  ['replace', ['b']],
])('a pool that shrinks to one, and whose worker a has the mark %s, keeps %j', (kind, machineIds) => {
  expect(resolve(CLASS, 1, [{ kind, machineId: 'a' }])).toMatchObject({ machineIds });
});

test('a pool that left the template selects no machine', () => {
  expect(resolve({}, 0)).toEqual({ machineIds: [], unselectedIds: ['a', 'b', 'c'] });
});
