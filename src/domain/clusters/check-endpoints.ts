/** The template fields that cannot work with the installation's addresses or its private CA. */
import { hasAutoscaledPool } from './autoscale-range';
import type { Violation, CheckVerdict } from '../shared/errors';
import { compareVersions, readVersion } from '../versions/parse-version';
import type { ClusterSpec } from './cluster-spec';

export interface InstallationEndpoints {
  /** The settings whose loopback address machines on other hosts would be given. */
  readonly unusable: readonly string[];
  readonly hasPrivateCa: boolean;
}

/** The first release whose discovery client trusts a TrustedRootsConfig. */
const TRUSTS_ROOTS_SINCE = '1.9.0';

export function checkEndpoints(
  spec: ClusterSpec,
  { unusable, hasPrivateCa }: InstallationEndpoints,
): CheckVerdict {
  const { auditLog, workloadIdentity } = spec.features;
  const uses: readonly (readonly [isUsed: boolean, path: string, what: string, setting: string])[] = [
    [Boolean(auditLog), 'Cluster.features.auditLog', 'Audit events cannot arrive', 'PUBLIC_URL'],
    [
      Boolean(workloadIdentity),
      'Cluster.features.workloadIdentity',
      'Other services cannot reach the issuer',
      'PUBLIC_URL',
    ],
    [
      hasAutoscaledPool(spec),
      'Workers.machineClass',
      'The autoscaler cannot reach Quorate',
      'PROVIDER_ADDRESS',
    ],
  ];
  const warnings = uses
    .filter(([isUsed, , , setting]) => isUsed && unusable.includes(setting))
    .map(([, path, what, setting]) => ({
      path,
      code: 'ADDRESS_UNREACHABLE',
      reason: `${what}, because this installation gives out a loopback address.`,
      remedy: `Ask the operator to set ${setting}.`,
    }));
  return { violations: hasPrivateCa ? refuseUnderPrivateCa(spec) : [], warnings };
}

function refuseUnderPrivateCa({ features, talosVersion }: ClusterSpec): Violation[] {
  const isTooOld =
    readVersion(talosVersion) !== undefined && compareVersions(talosVersion, TRUSTS_ROOTS_SINCE) < 0;
  const encryption = {
    path: 'Cluster.features.diskEncryption',
    code: 'FIELD_UNAVAILABLE',
    reason:
      'This installation has a private CA. A machine must reach it to unlock its disk, and cannot read that CA before.',
    remedy: 'Remove the field.',
  };
  const version = {
    path: 'Cluster.talos.version',
    code: 'FIELD_UNAVAILABLE',
    reason: `This installation has a private CA, which the discovery client of Talos ${talosVersion} does not trust.`,
    remedy: `Use Talos ${TRUSTS_ROOTS_SINCE} or later.`,
  };
  return [...(features.diskEncryption ? [encryption] : []), ...(isTooOld ? [version] : [])];
}
