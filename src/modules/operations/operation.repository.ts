import { isStaff } from '../../domain/access/staff-actor';
import type { Page, PageRequest } from '../../platform/http/paging';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export const OPERATION_STATES = ['Pending', 'Running', 'Succeeded', 'Failed', 'Superseded'] as const;
export type OperationState = (typeof OPERATION_STATES)[number];
/** The kind `upgrade` means a Talos upgrade. */
export const OPERATION_KINDS = [
  'create',
  'update',
  'upgrade',
  'upgrade-kubernetes',
  'remediate',
  'repair',
  'defragment',
  'restore',
  'rotate-ca',
  'delete',
] as const;
export type OperationKind = (typeof OPERATION_KINDS)[number];

/** The kinds that platform operators start on a managed control plane. */
export const MAINTENANCE_KINDS: readonly OperationKind[] = ['remediate', 'repair', 'defragment'];

export interface OperationStep {
  readonly name: string;
  readonly state: string;
  readonly startedAt: string | null;
  readonly finishedAt: string | null;
  readonly message: string;
}

export interface OperationRow {
  readonly id: string;
  readonly clusterId: string | null;
  readonly clusterName: string | null;
  readonly kind: string;
  readonly state: OperationState;
  readonly generation: number;
  readonly steps: readonly Partial<OperationStep>[];
  readonly message: string;
  readonly error: { readonly code?: string; readonly message?: string } | null;
  readonly requestedBy: string;
  readonly createdAt: Date;
  readonly finishedAt: Date | null;
}

/** Platform operators see only what one of them requested. Tenants can request neither repairs nor defragmentations. */
export const isVisibleToStaff = ({ kind, requestedBy }: OperationRow): boolean =>
  kind === 'remediate' || kind === 'delete'
    ? isStaff(requestedBy)
    : kind === 'repair' || kind === 'defragment';

export interface NewOperation {
  readonly clusterId: string;
  readonly clusterName: string;
  readonly kind: OperationKind;
  readonly generation: number;
  readonly requestedBy: string;
}

export interface OperationFilter {
  readonly cluster?: string | undefined;
  readonly state?: OperationState | undefined;
  readonly clusterId?: string;
  readonly kinds?: readonly OperationKind[];
}

export abstract class OperationRepository {
  abstract list(tx: TenantTx, filter: OperationFilter, page: PageRequest): Promise<Page<OperationRow>>;
  abstract find(tx: TenantTx, id: string): Promise<OperationRow | undefined>;
  /** Creates an operation in the Pending state. */
  abstract create(tx: TenantTx, operation: NewOperation, now: Date): Promise<OperationRow>;
  /** The newest operation that applied the template, excluding remediations. */
  abstract findNewest(tx: TenantTx, clusterId: string): Promise<OperationRow | undefined>;
  abstract findUnfinished(
    tx: TenantTx,
    clusterId: string,
    kind: OperationKind,
  ): Promise<OperationRow | undefined>;
  /** Marks pending and running operations of those kinds as Superseded, and returns their IDs. */
  abstract supersede(
    tx: TenantTx,
    clusterId: string,
    kinds: readonly OperationKind[],
    message: string,
    now: Date,
  ): Promise<readonly string[]>;
}
