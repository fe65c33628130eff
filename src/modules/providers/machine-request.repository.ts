import type { RequestAction } from '../../domain/provider/choose-action';
import type { DeprovisionTerms } from '../../domain/provider/deprovision-terms';
import type { HeldView, Holder } from '../../domain/provider/evaluate-report';
import type { RequestPhase } from '../../domain/planner/model/cluster-snapshot';
import type { MachineShape } from '../../domain/tiers/size-tiers';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export interface PendingWork {
  readonly requestId: string;
  readonly action: RequestAction;
}

export interface ClaimedRequest extends PendingWork, DeprovisionTerms {
  readonly name: string;
  readonly clusterId: string;
  readonly phase: RequestPhase;
  readonly shape: MachineShape;
  readonly talosVersion: string;
  readonly schematicId: string;
  readonly machineRef: string | null;
  readonly attempt: number;
  /** The failure domain of each other machine that stays in the set and has one. */
  readonly peerFailureDomains: readonly string[];
  readonly ordinal: number;
  readonly controlPlane: boolean;
  readonly fencingToken: bigint;
  readonly leaseExpiresAt: Date;
}

/** While its provider has agents with power operations, an agent without them gets no conditional deprovision. */
export interface Claimant {
  readonly providerId: string;
  readonly agentId: string;
  readonly supportsPower: boolean;
}

export interface RequestRow extends HeldView {
  readonly id: string;
  readonly name: string;
  readonly clusterId: string;
  readonly machineSetId: string;
  readonly attempt: number;
  readonly step: ProgressStep | null;
  readonly machineRef: string | null;
  readonly machineId: string | null;
}

/** The lease that a report must hold, checked in the statement that writes it. */
export interface HeldRequest extends Holder {
  readonly providerId: string;
  readonly requestId: string;
}

export interface ProgressStep {
  readonly name: string;
  readonly index: number;
  readonly count: number;
  readonly message: string;
}

export interface RequestFailure {
  readonly code: string;
  readonly message: string;
}

/** Agent operations on machine requests. `false` and `undefined` mean that the caller does not hold the lease. */
export abstract class MachineRequestRepository {
  /** Lists the requests that this agent may claim now, oldest first. */
  abstract listClaimable(tx: TenantTx, claimant: Claimant, limit: number): Promise<readonly PendingWork[]>;
  /** Claims a request atomically: only one of several concurrent agents gets it. */
  abstract claim(
    tx: TenantTx,
    claimant: Claimant,
    requestId: string,
    leaseMs: number,
  ): Promise<ClaimedRequest | undefined>;
  /** Extends an unexpired lease, and returns its new expiry. Does not extend the provisioning of an unwanted machine. */
  abstract renewLease(tx: TenantTx, held: HeldRequest, leaseMs: number): Promise<Date | undefined>;
  /** Finds a machine request, but only among this provider's. */
  abstract find(tx: TenantTx, providerId: string, requestId: string): Promise<RequestRow | undefined>;
  /** Like `find`, but locks the request until the transaction ends. */
  abstract findForReport(
    tx: TenantTx,
    providerId: string,
    requestId: string,
  ): Promise<RequestRow | undefined>;
  abstract recordProgress(
    tx: TenantTx,
    held: HeldRequest,
    phase: RequestPhase,
    step: ProgressStep,
    machineRef: string | null,
  ): Promise<boolean>;
  abstract recordProvisioned(
    tx: TenantTx,
    held: HeldRequest,
    machine: { readonly ref: string; readonly machineId: string },
  ): Promise<boolean>;
  /** Records a failure. Without `retryInMs`, the request is not retried. */
  abstract recordFailure(
    tx: TenantTx,
    held: HeldRequest,
    phase: RequestPhase,
    failure: RequestFailure,
    retryInMs: number | undefined,
  ): Promise<boolean>;
  abstract recordDeprovisioned(tx: TenantTx, held: HeldRequest): Promise<boolean>;
}
