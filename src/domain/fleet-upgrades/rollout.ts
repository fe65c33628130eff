/** What a fleet upgrade rolls out. Its row has no kind, so `rolloutOf` derives one for all other code. */
import type { ProviderDrain } from './provider-drain';
import type { AskedVersions } from '../versions/version-verdict';

export const ROLLOUT_KINDS = ['versions', 'patch', 'config', 'drain', 'lost-site', 'conversion'] as const;
export type RolloutKind = (typeof ROLLOUT_KINDS)[number];

/** An operator upgrades clusters (ADR 25). */
export interface VersionsRollout {
  readonly kind: 'versions';
  readonly versions: AskedVersions;
  readonly overridesWindow: boolean;
  /** It leaves out every cluster for which one of the versions would be a minor upgrade. */
  readonly patchOnly: boolean;
}

/** The platform patches the clusters that follow a minor version (ADR 35). */
export interface PatchRollout {
  readonly kind: 'patch';
  readonly versions: AskedVersions;
}

/** The platform gives managed clusters another platform config (ADR 36). */
export interface ConfigRollout {
  readonly kind: 'config';
  readonly platformConfigId: string;
}

/** An operator moves the control planes of one provider to another. */
export interface DrainRollout {
  readonly kind: 'drain';
  readonly drain: ProviderDrain;
  readonly overridesWindow: boolean;
}

/** An operator has declared a provider lost, so its clusters are restored at another. */
export interface LostSiteRollout {
  readonly kind: 'lost-site';
  readonly drain: ProviderDrain;
}

/** An operator converts the exposed control planes to hidden nodes with konnectivity (ADR 20). */
export interface ConversionRollout {
  readonly kind: 'conversion';
  readonly overridesWindow: boolean;
}

export type OperatorRollout = VersionsRollout | DrainRollout | LostSiteRollout | ConversionRollout;
export type Rollout = OperatorRollout | PatchRollout | ConfigRollout;
export type OrderedRollout = VersionsRollout | PatchRollout | ConfigRollout;

/** Whether the rollout keeps to the tenants' upgrade orders. */
export const isOrdered = (rollout: Rollout): rollout is OrderedRollout =>
  rollout.kind === 'versions'
    ? !rollout.overridesWindow
    : rollout.kind === 'patch' || rollout.kind === 'config';

export interface StoredDrain extends ProviderDrain {
  readonly isLost?: boolean;
}

/** The columns that say what a fleet upgrade rolls out. */
export interface StoredRollout {
  readonly talosVersion: string | null;
  readonly kubernetesVersion: string | null;
  readonly automatic: boolean;
  readonly overridesWindow: boolean;
  readonly patchOnly: boolean;
  readonly platformConfigId: string | null;
  readonly drain: StoredDrain | null;
  readonly converts: boolean;
}

export function rolloutOf(stored: StoredRollout): Rollout {
  const { talosVersion, kubernetesVersion, automatic, overridesWindow, patchOnly, platformConfigId } = stored;
  if (platformConfigId !== null) {
    return { kind: 'config', platformConfigId };
  }
  if (stored.converts) {
    return { kind: 'conversion', overridesWindow };
  }
  if (stored.drain !== null) {
    const { isLost, ...drain } = stored.drain;
    return isLost === true ? { kind: 'lost-site', drain } : { kind: 'drain', drain, overridesWindow };
  }
  const versions = {
    ...(talosVersion !== null && { talosVersion }),
    ...(kubernetesVersion !== null && { kubernetesVersion }),
  };
  return automatic ? { kind: 'patch', versions } : { kind: 'versions', versions, overridesWindow, patchOnly };
}

const UNSET: StoredRollout = {
  talosVersion: null,
  kubernetesVersion: null,
  automatic: false,
  overridesWindow: false,
  patchOnly: false,
  platformConfigId: null,
  drain: null,
  converts: false,
};

/** The inverse of `rolloutOf`. */
export function storedRollout(rollout: Rollout): StoredRollout {
  switch (rollout.kind) {
    case 'versions':
      return {
        ...UNSET,
        ...rollout.versions,
        overridesWindow: rollout.overridesWindow,
        patchOnly: rollout.patchOnly,
      };
    case 'patch':
      return { ...UNSET, ...rollout.versions, automatic: true };
    case 'config':
      return { ...UNSET, platformConfigId: rollout.platformConfigId, automatic: true };
    case 'drain':
      return { ...UNSET, drain: rollout.drain, overridesWindow: rollout.overridesWindow };
    case 'lost-site':
      return { ...UNSET, drain: { ...rollout.drain, isLost: true }, overridesWindow: true };
    case 'conversion':
      return { ...UNSET, converts: true, overridesWindow: rollout.overridesWindow };
  }
}

/** Operators can have one upgrade and one conversion open at a time, and one drain or loss for each provider. */
export function describeConflict(rollout: OperatorRollout): string {
  switch (rollout.kind) {
    case 'versions':
      return 'another fleet upgrade is in progress';
    case 'conversion':
      return 'another conversion is in progress';
    case 'drain':
    case 'lost-site':
      return `provider ${rollout.drain.from} is already being drained`;
  }
}
