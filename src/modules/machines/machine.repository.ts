import type { MachineShape } from '../../domain/tiers/size-tiers';
import type { Page, PageRequest } from '../../platform/http/paging';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';
import type { LinkState } from '../../domain/link/link-state';
import type { MachineHardware } from '../../domain/link/machine-hardware';
import type { Labels } from '../../domain/machine/select-machines';

/** A machine that the tenant owns. Managed control plane machines belong to the platform instead. */
export interface MachineRow {
  readonly id: string;
  readonly providerName: string;
  readonly clusterName: string | null;
  readonly hostname: string | null;
  readonly contact: string;
  readonly stage: string | null;
  readonly talosVersion: string | null;
  readonly firstSeenAt: Date;
  readonly lastSeenAt: Date | null;
  readonly goneAt: Date | null;
  readonly labels: Labels;
  readonly hardware: MachineHardware | null;
  readonly link: { readonly state: LinkState; readonly transport: 'udp' | 'grpc' } | null;
  readonly conflictAt: Date | null;
}

/** The possible results of a machine's latest probe. */
export const CONTACTS = ['configured', 'maintenance', 'unreachable', 'foreign'] as const;

export interface MachineFilter {
  /** A hostname substring or machine ID. */
  readonly search?: string | undefined;
  readonly provider?: string | undefined;
  readonly contact?: (typeof CONTACTS)[number] | undefined;
  readonly free?: boolean | undefined;
}

export interface MachineClassRow {
  readonly id: string;
  readonly name: string;
  readonly providerName: string;
  readonly shape: MachineShape;
  readonly selector: Labels | null;
  /** Set for a class that the platform offers. */
  readonly quota?: { readonly limit: number; readonly used: number };
  readonly createdAt: Date;
}

/** A class requests new machines from a provider, or selects existing ones. */
export type ClassSource =
  | { readonly provider: string; readonly shape: MachineShape }
  | { readonly selector: Labels };

export abstract class MachineRepository {
  abstract list(tx: TenantTx, page: PageRequest, input: MachineFilter): Promise<Page<MachineRow>>;
  abstract findById(tx: TenantTx, id: string): Promise<MachineRow | undefined>;
  /** Locks the machine until the transaction ends. Throws MACHINE_NOT_FOUND. */
  abstract lock(tx: TenantTx, id: string): Promise<MachineRow>;
  /** Sets the labels and reconciles the clusters whose selectors match them. */
  abstract setLabels(tx: TenantTx, id: string, labels: Labels): Promise<void>;
  /** Deletes the machine and its SideroLink record. */
  abstract remove(tx: TenantTx, id: string): Promise<void>;
  abstract kernelLog(tx: TenantTx, id: string): Promise<string>;
}

export abstract class MachineClassRepository {
  abstract list(tx: TenantTx, page: PageRequest): Promise<Page<MachineClassRow>>;
  abstract findById(tx: TenantTx, id: string): Promise<MachineClassRow | undefined>;
  /** Throws MACHINE_CLASS_NOT_FOUND. */
  abstract get(tx: TenantTx, name: string): Promise<MachineClassRow>;
  /** Throws PROVIDER_NOT_FOUND or MACHINE_CLASS_NAME_TAKEN. */
  abstract create(tx: TenantTx, name: string, source: ClassSource): Promise<MachineClassRow>;
  /** Returns the removed class's ID. Throws MACHINE_CLASS_NOT_FOUND or MACHINE_CLASS_IN_USE. */
  abstract remove(tx: TenantTx, name: string): Promise<string>;
}
