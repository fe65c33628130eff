import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import type { SpecChange } from '../../domain/clusters/diff-cluster-spec';
import type { UpgradeFate } from '../../domain/preview/given-up-upgrade';
import type { PendingRemovals } from '../../domain/preview/pending-removals';
import type { AddressPlan } from '../../domain/service-addresses/plan-addresses';
import type { ManifestChange } from '../../domain/preview/manifest-consequences';
import type { Violation } from '../../domain/shared/errors';
import type { StandbyOffer } from '../../domain/standbys/offer-standby';
import type { Attempts } from '../../domain/versions/talos-return';
import type { BackupRow } from '../backups/backup.repository';
import type { ClusterRow } from '../clusters/cluster-rows';
import type { Amounts } from '../../domain/quota/check-quota';
import type { Halt } from './halt-check';

export interface SyncPlan extends ManifestChange {
  readonly spec: ClusterSpec;
  readonly existing: ClusterRow | undefined;
  readonly action: 'create' | 'update' | 'none';
  readonly changes: readonly SpecChange[];
  /** What the sync adds to the tenant's usage. */
  readonly growth: Partial<Amounts>;
  readonly warnings: readonly Violation[];
  /** The halted changes, if the sync changes nothing. */
  readonly halts: readonly Halt[];
  /** The attempts at the stored spec's Talos release. */
  readonly attempts: Attempts;
  readonly upgradeFate: UpgradeFate | undefined;
  readonly embeddedDiscovery: boolean;
  readonly addresses: AddressPlan;
  readonly removals: PendingRemovals;
  /** The backup that a new cluster is restored from. */
  readonly source?: BackupRow;
  /** In the preview of a creation: the standbys that the sync could claim. */
  readonly standby?: StandbyOffer;
  /** The first part of the preview token. */
  readonly token: string;
}
