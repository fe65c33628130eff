import type {
  InventoryItem,
  InventoryRow,
  InventoryVerdict,
  ListedMachine,
} from '../../domain/provider/evaluate-inventory';
import type { MachineClaim } from '../../domain/provider/check-machine-claim';
import type { ProviderPatchText } from '../../domain/provider/check-provider-patches';
import type { PatchTarget } from '../../domain/patch/reserved-fields';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';
import type { HeldRequest } from './machine-request.repository';

export interface MachineOwner {
  readonly providerId: string;
  readonly requestId: string;
  readonly requestName: string;
  readonly clusterId: string;
  readonly machineSetId: string;
}

export abstract class ProviderMachineRepository {
  /** Serializes a provider's inventories until the transaction ends. */
  abstract lockInventory(tx: TenantTx, providerId: string): Promise<void>;
  /** Lists existing machines, plus removed ones that the inventory names. Locks those not locked already. */
  abstract listForInventory(
    tx: TenantTx,
    providerId: string,
    items: readonly ListedMachine[],
  ): Promise<readonly InventoryRow[]>;
  /** Returns the machine IDs that exist at the owner's other providers. */
  abstract findIdsElsewhere(
    tx: TenantTx,
    providerId: string,
    ids: readonly string[],
  ): Promise<ReadonlySet<string>>;
  /** Returns the clusters whose machines appeared, disappeared or changed address. */
  abstract recordInventory(
    tx: TenantTx,
    providerId: string,
    verdict: InventoryVerdict,
    now: Date,
  ): Promise<readonly string[]>;
  /**
   * Finds machines with this reference at the provider, or this ID at the owner. Serializes claims on the machine until the
   * transaction ends.
   */
  abstract findClaims(
    tx: TenantTx,
    holder: HeldRequest,
    ref: string,
    machineId?: string,
  ): Promise<Pick<MachineClaim, 'known' | 'otherRequestWithRef'>>;
  /** Frees the reference of an unowned machine for a new one. */
  abstract supersede(tx: TenantTx, providerId: string, machineId: string, by: string): Promise<void>;
  abstract putForRequest(tx: TenantTx, owner: MachineOwner, machine: InventoryItem, now: Date): Promise<void>;
  abstract markGone(tx: TenantTx, requestId: string, now: Date): Promise<void>;
  /** Returns the scope that this machine's patches may change. */
  abstract patchTarget(tx: TenantTx, owner: MachineOwner): Promise<PatchTarget>;
  abstract replacePatches(
    tx: TenantTx,
    clusterId: string,
    machineId: string,
    patches: readonly ProviderPatchText[],
  ): Promise<void>;
}
