import { aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import type { ManifestView } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';
import { MANIFEST_RETRY_MS, MANIFEST_LATEST_MS, MANIFEST_STEP_MS } from './plan-manifests';

const ready = (): SnapshotBuilder =>
  aCluster(1).with({ bootstrappedAt: T0, wasReady: true }).machine('a', 'ready');
const manifest = (over: Partial<ManifestView> = {}): ManifestView => ({
  name: 'm',
  mode: 'full',
  need: 'application',
  ...over,
});
const applied = { need: 'nothing', appliedAt: T0 } as const;
const failed = (final: boolean, since = T0) => ({
  failure: { at: T0, since, message: 'no such kind', final },
});

test.each<[string, SnapshotBuilder, string[], string | undefined]>([
  ['no manifests plan no step and no condition', ready(), [], undefined],
  ['a new manifest is applied', ready().applies(manifest()), ['ApplyManifest'], 'Applying'],
  [
    'a manifest waits for the Kubernetes API',
    aCluster(1).machine('a', 'maintenance').applies(manifest()),
    ['ApplyConfig'],
    'Applying',
  ],
  ['an applied manifest needs no step', ready().applies(manifest(applied)), [], 'AllApplied'],
  [
    'a deleted manifest is removed',
    ready().applies(manifest({ need: 'removal' })),
    ['RemoveManifest'],
    'Applying',
  ],
  [
    'an applied manifest is reapplied after the sync interval',
    ready().at(later(MANIFEST_STEP_MS)).applies(manifest(applied)),
    ['ApplyManifest'],
    'AllApplied',
  ],
  [
    'a one-time manifest is not reapplied',
    ready()
      .at(later(MANIFEST_STEP_MS))
      .applies(manifest({ ...applied, mode: 'one-time' })),
    [],
    'AllApplied',
  ],
  ['a transient failure is not retried at once', ready().applies(manifest(failed(false))), [], 'Waiting'],
  [
    'a rejected manifest reports ManifestRefused',
    ready().applies(manifest(failed(true))),
    [],
    'ManifestRefused',
  ],
  [
    'a rejected manifest is retried after a delay',
    ready()
      .at(later(MANIFEST_RETRY_MS))
      .applies(manifest(failed(true))),
    ['ApplyManifest'],
    'ManifestRefused',
  ],
  [
    'the retry delay grows while a manifest keeps failing',
    ready()
      .at(later(MANIFEST_LATEST_MS - 1))
      .applies(manifest(failed(true, later(-2 * MANIFEST_LATEST_MS)))),
    [],
    'ManifestRefused',
  ],
  [
    'a malformed manifest backs off beyond a minute',
    ready()
      .at(later(MANIFEST_STEP_MS - 1))
      .applies(
        manifest({ failure: { ...failed(true, later(-MANIFEST_STEP_MS)).failure, fault: 'malformed' } }),
      ),
    [],
    'ManifestRefused',
  ],
])('%s', (_what, given, steps, reason) => {
  const plan = planCluster(given.build());
  expect(plan.steps.map(({ type }) => type).filter((type) => type !== 'CreateSecrets')).toEqual(steps);
  expect(plan.conditions.find(({ type }) => type === 'ManifestsApplied')?.reason).toBe(reason);
  // A manifest that the API server rejects ends the operation that added it, and blocks nothing else.
  const isOver = [undefined, 'AllApplied', 'ManifestRefused'].includes(reason);
  expect(plan.complete).toBe(steps.length === 0 && isOver);
});
