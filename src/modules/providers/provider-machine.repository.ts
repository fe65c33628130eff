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

/** Where a machine that was made for a request belongs. */
export interface MachineOwner {
  readonly providerId: string;
  readonly requestId: string;
  readonly requestName: string;
  readonly clusterId: string;
  readonly machineSetId: string;
}

/** Machines and their patches, as the agents of a provider report them. */
export abstract class ProviderMachineRepository {
  /** Inventories of one provider one after another, until the end of the transaction. */
  abstract lockInventory(tx: TenantTx, providerId: string): Promise<void>;
  /** Those that are there, and those of the gone ones that the items name. Locks all that are not busy. */
  abstract listForInventory(
    tx: TenantTx,
    providerId: string,
    items: readonly ListedMachine[],
  ): Promise<readonly InventoryRow[]>;
  /** Which of these ids machines of the owner's other providers have. */
  abstract findIdsElsewhere(
    tx: TenantTx,
    providerId: string,
    ids: readonly string[],
  ): Promise<ReadonlySet<string>>;
  /** The clusters whose machines came, went or moved. */
  abstract recordInventory(
    tx: TenantTx,
    providerId: string,
    verdict: InventoryVerdict,
    now: Date,
  ): Promise<readonly string[]>;
  /**
   * Who has this reference at this provider, or this id anywhere at this owner. Others that ask about the same machine wait
   * until the end of the transaction.
   */
  abstract findClaims(
    tx: TenantTx,
    holder: HeldRequest,
    ref: string,
    machineId?: string,
  ): Promise<Pick<MachineClaim, 'known' | 'otherRequestWithRef'>>;
  /** The reference of a machine that nobody has names another one from now on. */
  abstract supersede(tx: TenantTx, providerId: string, machineId: string, by: string): Promise<void>;
  abstract putForRequest(tx: TenantTx, owner: MachineOwner, machine: InventoryItem, now: Date): Promise<void>;
  abstract markGone(tx: TenantTx, requestId: string, now: Date): Promise<void>;
  /** What the patches of this machine may touch. */
  abstract patchTarget(tx: TenantTx, owner: MachineOwner): Promise<PatchTarget>;
  /** The machine has these patches of its provider afterwards, and no others. */
  abstract replacePatches(
    tx: TenantTx,
    clusterId: string,
    machineId: string,
    patches: readonly ProviderPatchText[],
  ): Promise<void>;
}
