import type { Withdrawal } from '../../domain/releases/extend-catalogue';
import type { KubernetesRelease } from '../../domain/releases/kubernetes-releases';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export interface WithdrawalWrite extends Withdrawal {
  /** The actor, as `token:<name>`. */
  readonly by: string;
  readonly at: Date;
}

/** Withdraws and restores releases, in a transaction of the platform tenant. */
export abstract class ReleaseRepository {
  abstract withdraw(tx: TenantTx, withdrawal: WithdrawalWrite): Promise<void>;
  abstract restore(tx: TenantTx, version: string): Promise<void>;
  abstract putKubernetes(tx: TenantTx, release: KubernetesRelease): Promise<void>;
}
