import type { Page, PageRequest } from '../../platform/http/paging';
import type { ClusterGroup } from '../clusters/cluster.repository';

/** Reasons why a cluster needs attention. The reconcile runtime's signals come last. */
export const FLEET_SIGNALS = [
  'inquorate',
  'no-discovery',
  'not-backed-up',
  'stuck',
  'failing',
  'unpublished',
  'due',
  'in-pass',
] as const;
export type FleetSignal = (typeof FLEET_SIGNALS)[number];

export interface FleetCount<T extends string = string> {
  readonly value: T;
  readonly count: number;
  /** When the longest-affected cluster entered this state, in ISO 8601. */
  readonly since: string;
}

export interface SyncTimes {
  readonly kind: string;
  readonly succeeded: number;
  readonly failed: number;
  /** The median duration of successful operations; null if there were none. */
  readonly p50Seconds: number | null;
  readonly p95Seconds: number | null;
}

export interface FleetFigures {
  readonly at: Date;
  readonly groups: readonly ClusterGroup[];
  readonly waits: readonly FleetCount[];
  readonly signals: readonly FleetCount<FleetSignal>[];
  /** Operation durations in the last 24 hours. */
  readonly syncs: readonly SyncTimes[];
}

export interface FleetCluster {
  readonly id: string;
  readonly tenant: string;
  readonly name: string;
  readonly managed: boolean;
  readonly state: string;
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  /** What the cluster is waiting for, or null. */
  readonly waitsFor: string | null;
  readonly waitsSince: Date | null;
  readonly message: string;
  /** When the last reconcile ended, if any. */
  readonly passedAt: Date | null;
  /** When each of the cluster's attention signals, such as `stuck`, began. */
  readonly signals: Readonly<Partial<Record<FleetSignal, string>>>;
  readonly createdAt: Date;
}

const ORDERS = ['name', 'waitsSince', 'passedAt', 'createdAt'] as const;
/** A leading minus reverses the sort order. */
export const FLEET_ORDERS = [...ORDERS, ...ORDERS.map((order) => `-${order}` as const)] as const;

export interface FleetFilter {
  readonly order: (typeof FLEET_ORDERS)[number];
  /** A substring of the tenant or cluster name. */
  readonly search?: string | undefined;
  readonly states?: readonly string[] | undefined;
  readonly waitsFor?: string | undefined;
  readonly signal?: FleetSignal | undefined;
  readonly needsAttention?: 'true' | undefined;
  readonly talosVersion?: string | undefined;
  readonly kubernetesVersion?: string | undefined;
}

export interface FleetOperation {
  readonly id: string;
  readonly tenant: string;
  readonly cluster: string | null;
  readonly kind: string;
  readonly state: string;
  readonly seconds: number;
  readonly message: string;
  readonly finishedAt: Date;
}

export interface FleetAgent {
  readonly id: string;
  readonly provider: string;
  readonly name: string;
  readonly softwareVersion: string;
  readonly lastHeartbeatAt: Date | null;
  /** The number of machine requests that the agent has leased. */
  readonly leases: number;
}

/** A platform provider that has sent at least one heartbeat. */
export interface ProviderSilence {
  readonly provider: string;
  /** Seconds since the last heartbeat. */
  readonly seconds: number;
}

export abstract class FleetRepository {
  abstract haltedUpgrades(): Promise<number>;
  abstract stalledUpgrades(): Promise<number>;
  abstract count(): Promise<FleetFigures>;
  abstract clusters(page: PageRequest, input: FleetFilter): Promise<Page<FleetCluster>>;
  /** Lists operations that ended within the last day, slowest first. */
  abstract operations(page: PageRequest, kind: string | undefined): Promise<Page<FleetOperation>>;
  /** Agents of platform providers, oldest heartbeat first. */
  abstract agents(page: PageRequest): Promise<Page<FleetAgent>>;
  abstract silences(): Promise<readonly ProviderSilence[]>;
}
