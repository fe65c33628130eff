import type { TenantRef } from '../../domain/access/principal';
import type { JoinClaim } from '../../domain/link/decide-join';
import type { MachineHardware } from '../../domain/link/machine-hardware';
import type { Labels } from '../../domain/machine/select-machines';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export interface Link {
  readonly id: string;
  readonly tenantId: string;
  /** The UUID that the machine claimed when it joined. */
  readonly machineId: string;
  readonly requestId: string | null;
  readonly joinTokenId: string | null;
  readonly address: string;
  readonly publicKey: string;
  readonly relayAddress: string | null;
  readonly identified: boolean;
}

export interface Peer extends Link {
  readonly endpoint: string | null;
  readonly seenAt: Date | null;
  readonly clusterId: string | null;
  /** The cluster's name at the Kubernetes gateway. */
  readonly endpointHost: string | null;
  /** The machine is unassigned, and its hardware has not been read since it booted. */
  readonly needsInspection: boolean;
}

/** What a valid join token or request token allows. */
export interface JoinGrant extends Pick<Link, 'tenantId' | 'requestId' | 'joinTokenId'> {
  readonly labels: Labels;
  /** Set for a join token. A request's machine joins in a suspended tenant too, because repairs continue. */
  readonly tenant?: TenantRef;
}

export interface Claimed {
  readonly machine: JoinClaim['machine'];
  readonly link: Link | undefined;
}

export interface Inspection {
  readonly hardware: MachineHardware;
  readonly talosVersion: string | undefined;
}

/** Methods without a transaction work across tenants, because only a token or tunnel address identifies the tenant. */
export abstract class LinkRepository {
  abstract findGrant(kind: 'join' | 'request', id: string): Promise<JoinGrant | undefined>;
  /** Lists all peers, or only the one with this link ID. */
  abstract listPeers(id?: string): Promise<readonly Peer[]>;
  /** Deletes the links of machine requests that have ended. */
  abstract prune(): Promise<void>;
  abstract recordHandshakes(peers: readonly Pick<Peer, 'id' | 'endpoint' | 'seenAt'>[]): Promise<void>;
  abstract recordInspection(address: string, inspection: Inspection): Promise<void>;
  /** Appends to each link's kernel log, keeping the last `limit` characters. */
  abstract appendKernelLogs(logs: ReadonlyMap<string, string>, limit: number): Promise<void>;
  /** Marks the machines' facts as stale, notifies watches, and reconciles the clusters that use or select them. */
  abstract announce(addresses: readonly string[]): Promise<void>;

  /** Serializes the tenant's joins, and looks up the machine that the caller claims to be. */
  abstract lockClaim(tx: TenantTx, grant: JoinGrant, machineId: string): Promise<Claimed>;
  abstract countJoinedMachines(tx: TenantTx): Promise<number>;
  /** Replaces any link at that address, and for a join token its machine. Throws LINK_REFUSED if the key is taken. */
  abstract create(tx: TenantTx, link: Link, labels: Labels): Promise<void>;
  /** Throws LINK_REFUSED if the WireGuard key is in use. */
  abstract update(tx: TenantTx, before: Link, after: Link): Promise<void>;
  /** Returns false if the conflict was already recorded within the last minute. */
  abstract recordConflict(tx: TenantTx, machineId: string): Promise<boolean>;
}
