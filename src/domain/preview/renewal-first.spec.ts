import { A_SPEC, aCluster, T0 } from '../../../test/support/a-cluster';
import { previewRotation } from './describe-rotation';
import { renewalFirst } from './renewal-first';

const SAYS = expect.stringContaining('are first rebooted or replaced, one at a time: a');

test.each([
  ['a live patch of a stale control plane', 'PodStatusesStale', 'control-plane', {}, [SAYS]],
  ['its Kubernetes upgrade', 'PodStatusesStale', 'worker', { kubernetesVersion: '1.99.0' }, [SAYS]],
  ['a patch of its workers', 'PodStatusesStale', 'worker', {}, []],
  ['a live patch of a healthy control plane', 'Healthy', 'control-plane', {}, []],
] as const)(
  'the preview of %s names only the renewals that come first',
  (_what, reason, role, change, said) => {
    const machines = [
      { id: 'a', name: 'a', setName: 'control-planes', state: 'Ready', conditions: [{ reason }] },
    ];
    const consequences = renewalFirst({ before: A_SPEC, after: { ...A_SPEC, ...change }, machines }, [
      { role, action: 'live' },
    ]);
    expect(consequences.map(({ what }) => what)).toEqual(said);
  },
);

test.each([
  [{ bootedAt: T0, hasStaleStatuses: true }, SAYS],
  [{ bootedAt: T0 }, expect.stringMatching(/^No machine reboots/)],
] as const)("a rotation's preview of a member with the history %j says what reboots", (history, said) => {
  const given = aCluster(1).with({ wasReady: true, bootstrappedAt: T0 }).machine('a', 'ready', { history });
  expect(previewRotation(given.build(), {}).find(({ topic }) => topic === 'Restarts')?.what).toEqual(said);
});
