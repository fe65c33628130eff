/**
 * Compares a provider's full inventory with its known machines. An unrequested machine is recorded, never adopted. One
 * missing from two inventories in a row is gone. One listed again with the same reference and ID has returned, unless it was
 * removed after the listing began.
 */
import { isLinked } from '../link/link-addresses';

export interface InventoryItem {
  readonly ref: string;
  readonly machineId: string;
  readonly addresses: readonly string[];
  readonly talosEndpoint: string;
  readonly kubernetesEndpoint: string;
  /** The SideroLink address that the server assigned to a provisioned machine. */
  readonly linkAddress?: string;
  /** The provider can make the provisioned machine join again. */
  readonly canRejoin?: true;
  /** The request that the provider created it for, according to its inventory. */
  readonly reportedRequestId?: string;
  /** The machine's failure domain; null if the provider has only one. */
  readonly failureDomain: string | null;
}

/** An inventory entry. One without a usable address still exists, and keeps its known address. */
export type ListedMachine = InventoryItem | Pick<InventoryItem, 'ref' | 'machineId'>;

export const hasAddress = (item: ListedMachine): item is InventoryItem => 'talosEndpoint' in item;

/** The provider SDK's timeout for one inventory listing. */
const LONGEST_LISTING_MS = 10 * 60_000;

export interface InventoryRow {
  readonly machineId: string;
  readonly ref: string;
  readonly addresses: readonly string[];
  readonly talosEndpoint: string;
  readonly kubernetesEndpoint: string;
  readonly failureDomain: string | null;
  /** Another transaction is writing this row, so it waits for the next inventory. */
  readonly isBusy?: boolean;
  readonly firstSeenAt: Date;
  readonly lastSeenAt: Date | null;
  readonly missingSince: Date | null;
  readonly goneAt: Date | null;
}

export interface InventoryVerdict {
  readonly seen: readonly string[];
  /** Machines that were marked gone and are listed again. */
  readonly returned: readonly string[];
  /** Listed machines whose addresses changed. */
  readonly moved: readonly InventoryItem[];
  readonly appeared: readonly InventoryItem[];
  /** Machines missing from an inventory for the first time. */
  readonly missing: readonly string[];
  readonly gone: readonly string[];
  /** Listed machines that are ignored, because their reference or ID belongs to another machine. */
  readonly disputed: readonly ListedMachine[];
}

export interface Inventory {
  readonly items: readonly ListedMachine[];
  readonly rows: readonly InventoryRow[];
  /** Listed IDs that exist at the owner's other providers. */
  readonly idsElsewhere: ReadonlySet<string>;
  readonly now: Date;
  /** How long ago the inventory listing began. Older agents do not report this. */
  readonly ageMs?: number | undefined;
  /**
   * How long after a machine was last seen, or first missed, a listing must begin in order to count as new evidence.
   * Otherwise two concurrent or delayed listings could report the same absence twice, and the machine would be gone.
   */
  readonly settleMs: number;
}

export function evaluateInventory({
  items,
  rows,
  idsElsewhere,
  now,
  ageMs,
  settleMs,
}: Inventory): InventoryVerdict {
  const settled = (since: Date | null): boolean =>
    since === null || now.getTime() - (ageMs ?? 0) - since.getTime() >= settleMs;
  const mayBeNewer = (row: InventoryRow): boolean =>
    ageMs === undefined && now.getTime() - row.firstSeenAt.getTime() < LONGEST_LISTING_MS;
  const byRef = new Map(rows.map((row) => [row.ref, row]));
  const byId = new Map(rows.map((row) => [row.machineId, row]));
  const verdict = {
    seen: [] as string[],
    returned: [] as string[],
    moved: [] as InventoryItem[],
    appeared: [] as InventoryItem[],
    disputed: [] as ListedMachine[],
  };
  for (const item of unique(items)) {
    const row = byRef.get(item.ref);
    if (row === undefined) {
      const isTaken = byId.has(item.machineId) || idsElsewhere.has(item.machineId);
      if (isTaken) {
        verdict.disputed.push(item);
      } else if (hasAddress(item)) {
        verdict.appeared.push(item);
      }
    } else if (row.machineId !== item.machineId) {
      verdict.disputed.push(item);
    } else if (row.isBusy !== true && settled(row.goneAt)) {
      verdict.seen.push(row.machineId);
      if (row.goneAt !== null) {
        verdict.returned.push(row.machineId);
      }
      if (hasAddress(item) && !isLinked(row.talosEndpoint) && isElsewhere(row, item)) {
        verdict.moved.push(item);
      }
    }
  }
  const named = new Set(items.map((item) => item.ref));
  const absent = rows.filter(
    (row) => !named.has(row.ref) && row.goneAt === null && row.isBusy !== true && !mayBeNewer(row),
  );
  return {
    ...verdict,
    missing: absent
      .filter((row) => row.missingSince === null && settled(row.lastSeenAt))
      .map((row) => row.machineId),
    gone: absent
      .filter((row) => row.missingSince !== null && settled(row.missingSince))
      .map((row) => row.machineId),
  };
}

/** Of several items with the same reference or ID, keeps the first. */
function unique(items: readonly ListedMachine[]): ListedMachine[] {
  const refs = new Set<string>();
  const ids = new Set<string>();
  return items.filter(({ ref, machineId }) => {
    const isNew = !refs.has(ref) && !ids.has(machineId);
    refs.add(ref);
    ids.add(machineId);
    return isNew;
  });
}

function isElsewhere(row: InventoryRow, item: InventoryItem): boolean {
  return (
    row.talosEndpoint !== item.talosEndpoint ||
    row.kubernetesEndpoint !== item.kubernetesEndpoint ||
    row.failureDomain !== item.failureDomain ||
    row.addresses.join() !== item.addresses.join()
  );
}
