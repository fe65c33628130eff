/** The settings that only a control-plane machine reads. */

export const CONTROL_PLANE_FIELDS: readonly string[] = [
  'apiServer',
  'controllerManager',
  'scheduler',
  'proxy',
  'coreDNS',
  'network.cni',
  'adminKubeconfig',
  'inlineManifests',
  'extraManifests',
  'extraManifestHeaders',
  'allowSchedulingOnControlPlanes',
].map((field) => `cluster.${field}`);

/** Talos refuses a worker's config that has one of these. Source: `ControlplaneOnlyConfig` in Talos 1.14.0-rc.1. */
export const REFUSED_ON_WORKERS: readonly string[] = (
  'APIServer AdmissionControl AggregatorCA AuditPolicy Authentication Authorizer ControllerManager CoreDNS ' +
  'EtcdEncryption FlannelCNI Proxy Scheduler ServiceAccount TalosAPIAccess'
)
  .split(' ')
  .map((name) => `Kube${name}Config`);

export const IGNORED_ON_WORKERS: readonly string[] = [
  'KubeInlineManifestConfig',
  'KubeExternalManifestConfig',
];

/** `path` is dotted, and starts with the document's kind except in v1alpha1. */
export const isControlPlaneSetting = (path: string): boolean =>
  [...CONTROL_PLANE_FIELDS, ...REFUSED_ON_WORKERS, ...IGNORED_ON_WORKERS].some((one) =>
    `${path}.`.startsWith(`${one}.`),
  );
