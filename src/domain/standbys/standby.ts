/** A standby is a Ready control plane that no tenant owns yet. See ADR 34. */
import type { ClusterSpec } from '../clusters/cluster-spec';
import type { ManagedDefaults } from '../clusters/installation-profile';
import type { Condition } from '../shared/condition';

/** The tenant that owns all standbys. It has no members, and no request can name it. */
export const STANDBY_TENANT_ID = '00000000-0000-7000-8000-000000000001';

/** A failed standby keeps its place for this long, so that a broken provider is not asked again and again. */
export const BUILD_LIMIT_MS = 30 * 60_000;

/** The installation's settings that a managed cluster keeps from its creation. */
export interface CreationSettings extends ManagedDefaults {
  readonly embeddedDiscovery: boolean;
  readonly clusterDomain: string;
}

export interface Standby extends Omit<CreationSettings, 'clusterDomain'> {
  readonly id: string;
  readonly name: string;
  readonly spec: ClusterSpec;
  readonly endpointHost: string;
  readonly state: string;
  readonly conditions: readonly Pick<Condition, 'type' | 'status'>[];
  readonly createdAt: Date;
  readonly configRevision: number;
  readonly hasOpenOperation: boolean;
  readonly isDeleting: boolean;
  /** Its alias has been pointed at another provider. */
  readonly isMisplaced?: boolean;
  /** It is on hold after a platform restore. */
  readonly isHeld: boolean;
  /** The journal timeline in which it joined its pool. If that is an `earlier` one, the database may have lost its claim. */
  readonly timeline: 'current' | 'earlier' | null;
}

export type StandbyPhase = 'Building' | 'Ready' | 'Unusable' | 'Deleting' | 'Held';

export function phaseOf(standby: Standby, settings: CreationSettings, now: Date): StandbyPhase {
  const { state, conditions, timeline } = standby;
  if (standby.isHeld || (timeline === 'earlier' && !standby.isDeleting)) {
    return 'Held';
  }
  if (standby.isDeleting) {
    return 'Deleting';
  }
  if (timeline === null || standby.isMisplaced === true || !hasSettings(standby, settings)) {
    return 'Unusable';
  }
  if (standby.hasOpenOperation || ['Pending', 'Provisioning'].includes(state)) {
    return now.getTime() - standby.createdAt.getTime() < BUILD_LIMIT_MS ? 'Building' : 'Unusable';
  }
  const isCurrent = conditions.some(({ type, status }) => type === 'ConfigUpToDate' && status === 'True');
  return state === 'Ready' && isCurrent ? 'Ready' : 'Unusable';
}

const hasSettings = (standby: Standby, settings: CreationSettings): boolean =>
  standby.hiddenNodes === settings.hiddenNodes &&
  standby.konnectivityDefault === settings.konnectivityDefault &&
  standby.embeddedDiscovery === settings.embeddedDiscovery &&
  standby.endpointHost.slice(standby.endpointHost.indexOf('.') + 1) === settings.clusterDomain;
