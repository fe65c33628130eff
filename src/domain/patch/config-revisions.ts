/**
 * Config fixes that restart an API server or reboot a machine. Upgrading Quorate must do neither, so each cluster stores
 * the revision of its fixes: the newest at its creation, and again when its tenant changes the control plane's config.
 * A default that a cluster should also get with an upgrade belongs in `component-tuning.ts`.
 */
import type { ClusterSpec } from '../clusters/cluster-spec';
import { configFeaturesOf } from './config-features';

/** The revision that introduced each fix. Never add a fix to a released revision. */
const FIXES = {
  /** The API server trusts the machine's root CAs when it sends audit events. */
  auditTrustsMachineRoots: 1,
  /** The controller manager and the scheduler do not wait for KubePrism. */
  usesLocalApiServer: 1,
} as const;

export const NEWEST_CONFIG_REVISION: number = Math.max(...Object.values(FIXES));

export const hasConfigFix = (fix: keyof typeof FIXES, configRevision: number = 0): boolean =>
  configRevision >= FIXES[fix];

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
