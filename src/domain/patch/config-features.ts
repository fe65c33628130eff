/** The template's features that are part of a control-plane machine's config. */
import type { ClusterSpec } from '../clusters/cluster-spec';
import { usesKonnectivity } from '../konnectivity/konnectivity';
import { pickFeatures, type FeatureWhere } from '../templates/feature-table';

export type ConfigFeatures = Pick<
  ClusterSpec['features'],
  FeatureWhere<{ changes: 'controlPlaneConfig' }>
> & {
  readonly konnectivity: boolean;
};

export function configFeaturesOf(cluster: {
  readonly spec: ClusterSpec;
  readonly konnectivityDefault: boolean;
}): ConfigFeatures {
  const features = pickFeatures(cluster.spec.features, ({ changes }) => changes === 'controlPlaneConfig');
  const { konnectivity: _ofTemplate, ...others } = features;
  return { konnectivity: usesKonnectivity(cluster), ...others };
}

export function withConfigFeatures(spec: ClusterSpec, features: ConfigFeatures): ClusterSpec {
  const others = pickFeatures(spec.features, ({ changes }) => changes !== 'controlPlaneConfig');
  return {
    ...spec,
    features: { ...(others as Omit<ClusterSpec['features'], keyof ConfigFeatures>), ...features },
  };
}
