import { A_SPEC } from '../../../test/support/a-cluster';
import type { ClusterSpec } from '../clusters/cluster-spec';
import { listTenantPatches } from '../clusters/list-tenant-patches';
import { checkContents } from './check-contents';

function specOf(pools: number, patches: number, content = 'machine: {}'): ClusterSpec {
  const pool = { ...A_SPEC.controlPlane, role: 'worker', patches: [] } as const;
  return {
    ...A_SPEC,
    patches: Array.from({ length: patches }, (_, n) => ({ name: `p${n}`, content, workersOnly: true })),
    workers: Array.from({ length: pools }, (_, n) => ({ ...pool, name: `w${n}` })),
  };
}
const codesOf = async (spec: ClusterSpec, before?: ClusterSpec): Promise<string[]> =>
  (await checkContents(spec, before)).map(({ code }) => code);
const LONG = `# ${'x'.repeat(2 ** 20)}`;

test('the limit counts the rows that a sync would store', async () => {
  expect(listTenantPatches(specOf(100, 100))).toHaveLength(10_000);
  expect(await codesOf(specOf(100, 100))).toEqual([]);
  expect(await checkContents(specOf(100, 101), undefined)).toMatchObject([
    {
      code: 'CONTENT_TOO_LARGE',
      path: 'Cluster.patches[0]',
      reason: expect.stringContaining('10100 patches'),
    },
  ]);
});

test('the limit counts the text of each copy', async () => {
  expect(await codesOf(specOf(31, 1, LONG))).toEqual([]);
  expect(await codesOf(specOf(32, 1, LONG))).toEqual(['CONTENT_TOO_LARGE']);
});

test('a stored cluster above a limit can still change, but not grow', async () => {
  expect(await codesOf(specOf(100, 500, 'machine: {nodeLabels: {}}'), specOf(100, 500))).toEqual([]);
  expect(await codesOf(specOf(100, 501), specOf(100, 500))).toEqual(['CONTENT_TOO_LARGE']);
  expect(await codesOf(specOf(40, 1, LONG), specOf(40, 1, LONG))).toEqual([]);
  expect(await codesOf(specOf(100, 1, LONG), specOf(100, 500))).toEqual(['CONTENT_TOO_LARGE']);
});
