/**
 * Finds the changed config fields that need a reboot. Sources: `CanApplyImmediate` in Talos 1.13 for v1alpha1, and the
 * services that Talos 1.14 starts only at boot for the other documents.
 */
import { isMap, isV1Alpha1, type ConfigMap, type ConfigValue } from './config-document';

const LIVE_TOP = ['debug', 'cluster'];
const LIVE_MACHINE = [
  // Only a rotation changes it, and only on Talos 1.14, whose trustd and apid follow it at once.
  'token',
  'ca',
  'acceptedCAs',
  'time',
  'certSANs',
  'install',
  'network',
  'sysfs',
  'sysctls',
  'logging',
  'controlPlane',
  'kubelet',
  'kernel',
  'registries',
  'pods',
  'seccompProfiles',
  'nodeAnnotations',
  'nodeLabels',
  'nodeTaints',
];
const LIVE_FEATURES = [
  'kubernetesTalosAPIAccess',
  'kubePrism',
  'hostDNS',
  'imageCache',
  'nodeAddressSortAlgorithm',
];

/** Lists the changed config fields that need a reboot, as sorted paths such as `machine.files`. */
export function fieldsThatReboot(before: readonly ConfigMap[], after: readonly ConfigMap[]): string[] {
  return [
    ...changed(before.find(isV1Alpha1), after.find(isV1Alpha1), ''),
    ...(isolatesWorkloads(before) === isolatesWorkloads(after)
      ? []
      : ['SecurityProfileConfig.workloadIsolation']),
  ].sort();
}

/** The container runtime then waits for the sandbox service, which starts only at boot. */
const isolatesWorkloads = (documents: readonly ConfigMap[]): boolean =>
  documents.some((d) => d['kind'] === 'SecurityProfileConfig' && d['workloadIsolation'] === true);

const LIVE: Readonly<Record<string, readonly string[]>> = {
  '': LIVE_TOP,
  machine: LIVE_MACHINE,
  'machine.features': LIVE_FEATURES,
};

function changed(before: ConfigValue | undefined, after: ConfigValue | undefined, path: string): string[] {
  const live = LIVE[path];
  if (live === undefined) {
    return JSON.stringify(sorted(before)) === JSON.stringify(sorted(after)) ? [] : [path];
  }
  const left = isMap(before) ? before : {};
  const right = isMap(after) ? after : {};
  const keys = [...new Set([...Object.keys(left), ...Object.keys(right)])].filter(
    (key) => !live.includes(key),
  );
  return keys.flatMap((key) => changed(left[key], right[key], path === '' ? key : `${path}.${key}`));
}

/** Sorts mapping keys, because Talos ignores their order when it compares two configs. */
function sorted(value: ConfigValue | undefined): ConfigValue {
  if (Array.isArray(value)) {
    return value.map(sorted);
  }
  if (!isMap(value)) {
    return value ?? null;
  }
  return Object.fromEntries(
    Object.keys(value)
      .sort()
      .map((key) => [key, sorted(value[key])]),
  );
}
