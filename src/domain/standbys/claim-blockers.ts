/** Decides whether a template can claim a standby. A claim must not change any control-plane machine. */
import type { ClusterSpec } from '../clusters/cluster-spec';
import { diffClusterSpec } from '../clusters/diff-cluster-spec';
import { hasAutoscaledPool } from '../clusters/autoscale-range';
import { FEATURE_NAMES, FEATURES } from '../templates/feature-table';

/** The fields of a spec, with all below them, in which a template may differ from a standby. Any other prevents a claim. */
const MAY_DIFFER: readonly string[] = [
  'name',
  'labels',
  'follows',
  'maintenanceWindow',
  'upgradeOrder',
  'ttlSeconds',
  'annotations',
  'controlPlane.labels',
  'controlPlane.annotations',
  'workers',
  // A managed control plane has no Machine documents, so these are all of workers.
  'machines',
  'manifests',
  'healthChecks',
  'explicitBackupInterval',
  ...FEATURE_NAMES.filter((name) => FEATURES[name].allowsStandby).map((name) => `features.${name}`),
];

/** Where the template has the fields of a spec. The first matching prefix applies. */
const TEMPLATE_PATHS: readonly (readonly [RegExp, string])[] = [
  [/^(talos|kubernetes)Version$/, 'Cluster.$1.version'],
  [/^controlPlane\.source\.(size|provider)$/, 'ControlPlane.managed.$1'],
  [/^controlPlane\.source\.tier.*/, 'ControlPlane.managed.size'],
  [/^controlPlane\.source.*/, 'ControlPlane.managed'],
  [/^controlPlane\.(\w+).*/, 'ControlPlane.$1'],
  [/^(features\.\w+|\w+).*/, 'Cluster.$1'],
];

/** Lists the template's fields that prevent it from claiming a standby with this spec. */
export function claimBlockers(standby: ClusterSpec, wanted: ClusterSpec): string[] {
  const patches = wanted.patches.filter(({ workersOnly }) => workersOnly !== true);
  const paths = diffClusterSpec(standby, { ...wanted, patches })
    .map(({ path }) => path)
    .filter((path) => !MAY_DIFFER.some((field) => `${path}.`.startsWith(`${field}.`)));
  // The autoscaler runs on the control plane.
  const autoscaled = hasAutoscaledPool(wanted) ? ['Workers.machineClass.autoscale'] : [];
  return [...new Set(paths.map(templatePath)), ...autoscaled];
}

export const canClaim = (standby: ClusterSpec, wanted: ClusterSpec): boolean =>
  claimBlockers(standby, wanted).length === 0;

function templatePath(path: string): string {
  const found = TEMPLATE_PATHS.find(([pattern]) => pattern.test(path));
  return found === undefined ? path : path.replace(...found);
}
