/** The template's features that are part of a control-plane machine's config. */
import type { ClusterSpec } from '../clusters/cluster-spec';
import { usesKonnectivity } from '../konnectivity/konnectivity';

export type ConfigFeatures = Pick<ClusterSpec['features'], 'auditLog' | 'workloadIdentity'> & {
  readonly konnectivity: boolean;
};

export function configFeaturesOf(cluster: {
  readonly spec: ClusterSpec;
  readonly konnectivityDefault: boolean;
}): ConfigFeatures {
  const { auditLog, workloadIdentity } = cluster.spec.features;
  return {
    konnectivity: usesKonnectivity(cluster),
    ...(auditLog !== undefined && { auditLog }),
    ...(workloadIdentity !== undefined && { workloadIdentity }),
  };
}

export function withConfigFeatures(spec: ClusterSpec, features: ConfigFeatures): ClusterSpec {
  const { auditLog: _auditLog, workloadIdentity: _workloadIdentity, ...others } = spec.features;
  return { ...spec, features: { ...others, ...features } };
}
