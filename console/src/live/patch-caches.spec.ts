import { QueryClient } from '@tanstack/react-query';
import { outdatedBy, patchCaches, putObject, type Frame } from './patch-caches';

const old = { id: 'a', state: 'Provisioning' };
const other = { id: 'b', state: 'Ready' };
const now = { id: 'a', state: 'Ready' };

describe('cached queries after a watch event', () => {
  test.each<[string, unknown, unknown]>([
    ['the object itself', old, now],
    ['a page', { items: [old, other], nextPageToken: 'x' }, { items: [now, other], nextPageToken: 'x' }],
    [
      'a list of pages',
      { pages: [{ items: [other] }, { items: [old] }], pageParams: ['', 'x'] },
      { pages: [{ items: [other] }, { items: [now] }], pageParams: ['', 'x'] },
    ],
  ])('%s holds the new object', (_, data, wanted) => {
    expect(putObject(data, 'a', now)).toEqual(wanted);
  });

  test('a cache without the object is returned unchanged', () => {
    for (const data of [undefined, other, { items: [other] }, { pages: [{ items: [other] }] }]) {
      expect(putObject(data, 'a', now)).toBe(data);
    }
  });

  test.each<[Frame, readonly unknown[]]>([
    [
      { type: 'MODIFIED', kind: 'Cluster', id: 'a', object: { name: 'shop' } },
      [
        ['t', 'Cluster', 'some'],
        ['t', 'ClusterSummary'],
        ['t', 'OfCluster', 'shop'],
      ],
    ],
    [
      { type: 'DELETED', kind: 'Cluster', id: 'a' },
      [
        ['t', 'Cluster'],
        ['t', 'Audit'],
        ['t', 'ClusterSummary'],
      ],
    ],
    [{ type: 'MODIFIED', kind: 'Operation', id: 'o', object: {} }, [['t', 'Operation', 'some']]],
    [
      { type: 'ADDED', kind: 'Event', id: 'e', object: { cluster: 'shop' } },
      [
        ['t', 'Event'],
        ['t', 'Timeline', 'shop'],
      ],
    ],
    [{ type: 'MODIFIED', kind: 'Provider', id: 'a', object: {} }, []],
    [
      { type: 'ADDED', kind: 'Token', id: 'a', object: {} },
      [
        ['t', 'Token'],
        ['t', 'Audit'],
        ['t', 'Invitation'],
        ['t', 'ClusterSummary', 'quota'],
      ],
    ],
    [{ type: 'MODIFIED', kind: 'Tenant', id: 'a', object: {} }, [['t'], ['session'], ['options']]],
    [{ type: 'BOOKMARK' }, []],
  ])('%j invalidates %j', (frame, keys) => {
    expect(outdatedBy('t', frame)).toEqual(keys);
  });

  test.each([
    ['holds the object', [old], [now]],
    ['lacks it', [other], [other]],
  ])('an invalidated list stays invalidated when it %s', async (_, items, wanted) => {
    const queries = new QueryClient();
    queries.setQueryData(['t', 'Cluster'], { items });
    await queries.invalidateQueries({ queryKey: ['t', 'Cluster'] });
    patchCaches(queries, 't', [{ type: 'MODIFIED', kind: 'Cluster', id: 'a', object: now }]);
    expect(queries.getQueryState(['t', 'Cluster'])).toMatchObject({
      data: { items: wanted },
      isInvalidated: true,
    });
    queries.clear();
  });
});
