/** The template's features that are part of a control-plane machine's config. */
import type { ClusterSpec } from '../clusters/cluster-spec';
import { usesKonnectivity } from '../konnectivity/konnectivity';
import { pickFeatures, type FeatureWhere } from './feature-table';

export type ConfigFeatures = Pick<
  ClusterSpec['features'],
  FeatureWhere<{ changes: 'controlPlaneConfig' }>
> & {
  readonly konnectivity: boolean;
};

export function configFeaturesOf({
  spec,
  konnectivityDefault,
}: {
  readonly spec: ClusterSpec;
  readonly konnectivityDefault: boolean;
}): ConfigFeatures {
  const features = pickFeatures(spec.features, ({ changes }) => changes === 'controlPlaneConfig');
  const { konnectivity: _ofTemplate, ...others } = features;
  return { konnectivity: usesKonnectivity({ spec, konnectivityDefault }), ...others };
}

export function withConfigFeatures(spec: ClusterSpec, features: ConfigFeatures): ClusterSpec {
  const others = pickFeatures(spec.features, ({ changes }) => changes !== 'controlPlaneConfig');
  return {
    ...spec,
    features: { ...(others as Omit<ClusterSpec['features'], keyof ConfigFeatures>), ...features },
  };
}

/**
 * Whether a change of the spec gives the cluster the newest fixes. A change of versions alone does not: the platform
 * makes those too, and an upgrade must not restart the API server more often than it has to.
 */
export const takesConfigFixes = (
  before: ClusterSpec,
  after: ClusterSpec,
  konnectivityDefault: boolean,
): boolean =>
  controlPlaneInputs(before, konnectivityDefault) !== controlPlaneInputs(after, konnectivityDefault);

function controlPlaneInputs(spec: ClusterSpec, konnectivityDefault: boolean): string {
  const { source, patches } = spec.controlPlane;
  const ids = source.kind === 'machines' ? source.machineIds : [];
  const all = [
    ...spec.patches.filter(({ workersOnly }) => workersOnly !== true),
    ...patches,
    ...spec.machines.filter(({ machineId }) => ids.includes(machineId)).flatMap((machine) => machine.patches),
  ];
  return JSON.stringify([all.map(({ content }) => content), configFeaturesOf({ spec, konnectivityDefault })]);
}
