import { aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import type { ManifestView } from '../model/manifest-view';
import { planCluster } from '../plan-cluster';
import { MANIFEST_RETRY_MS, MANIFEST_LATEST_MS, MANIFEST_STEP_MS } from './plan-manifests';

const ready = (): SnapshotBuilder =>
  aCluster(1).with({ bootstrappedAt: T0, wasReady: true }).machine('a', 'ready');
const manifest = (over: Partial<ManifestView> = {}): ManifestView => ({
  ...{ name: 'm', mode: 'full', need: 'application' },
  ...over,
});
const applied = { need: 'nothing', appliedAt: T0 } as const;
const failed = (final: boolean, since = T0) => ({
  failure: { at: T0, since, message: 'no such kind', final },
});

test.each<[string, SnapshotBuilder, string[], string | undefined]>([
  ['none', ready(), [], undefined],
  ['a new one', ready().applies(manifest()), ['ApplyManifest'], 'Applying'],
  ['no API yet', aCluster(1).machine('a', 'maintenance').applies(manifest()), ['ApplyConfig'], 'Applying'],
  ['one that is there', ready().applies(manifest(applied)), [], 'AllApplied'],
  ['one that is gone', ready().applies(manifest({ need: 'removal' })), ['RemoveManifest'], 'Applying'],
  [
    'kept in step after a while',
    ready().at(later(MANIFEST_STEP_MS)).applies(manifest(applied)),
    ['ApplyManifest'],
    'AllApplied',
  ],
  [
    'applied once and never again',
    ready()
      .at(later(MANIFEST_STEP_MS))
      .applies(manifest({ ...applied, mode: 'one-time' })),
    [],
    'AllApplied',
  ],
  ['a failure is let rest', ready().applies(manifest(failed(false))), [], 'Waiting'],
  ['a refusal says so', ready().applies(manifest(failed(true))), [], 'ManifestRefused'],
  [
    'and is tried again',
    ready()
      .at(later(MANIFEST_RETRY_MS))
      .applies(manifest(failed(true))),
    ['ApplyManifest'],
    'ManifestRefused',
  ],
  [
    'the later, the longer it fails',
    ready()
      .at(later(MANIFEST_LATEST_MS - 1))
      .applies(manifest(failed(true, later(-2 * MANIFEST_LATEST_MS)))),
    [],
    'ManifestRefused',
  ],
  [
    'a malformed one backs off beyond a minute',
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
