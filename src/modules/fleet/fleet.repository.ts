import type { Page, PageRequest } from '../../platform/http/paging';
import type { ClusterGroup } from '../clusters/cluster.repository';

/** What a cluster can call attention by; the reconcile runtime's own words for it come last. */
export const FLEET_SIGNALS = [
  'inquorate',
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
  /** Of the one that has been so for longest. ISO 8601. */
  readonly since: string;
}

export interface SyncTimes {
  /** Of the operations. */
  readonly kind: string;
  readonly succeeded: number;
  readonly failed: number;
  /** Of those that succeeded; null: none did. */
  readonly p50Seconds: number | null;
  readonly p95Seconds: number | null;
}

export interface FleetFigures {
  /** When they were counted, all at once. */
  readonly at: Date;
  readonly groups: readonly ClusterGroup[];
  readonly waits: readonly FleetCount[];
  readonly signals: readonly FleetCount<FleetSignal>[];
  /** Of the last day. */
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
  /** null: for nothing. */
  readonly waitsFor: string | null;
  readonly waitsSince: Date | null;
  readonly message: string;
  /** When the last pass ended; null: none has. */
  readonly passedAt: Date | null;
  /** Since when, by signal. */
  readonly signals: Readonly<Partial<Record<FleetSignal, string>>>;
  readonly createdAt: Date;
}

const ORDERS = ['name', 'waitsSince', 'passedAt', 'createdAt'] as const;
/** With a minus before it: the other way round. */
export const FLEET_ORDERS = [...ORDERS, ...ORDERS.map((order) => `-${order}` as const)] as const;

export interface FleetWish {
  readonly order: (typeof FLEET_ORDERS)[number];
  /** In the names of clusters and tenants. */
  readonly search?: string | undefined;
  readonly states?: readonly string[] | undefined;
  readonly waitsFor?: string | undefined;
  readonly signal?: FleetSignal | undefined;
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

/** An agent of a provider of the platform's. */
export interface FleetAgent {
  readonly id: string;
  readonly provider: string;
  readonly name: string;
  readonly softwareVersion: string;
  readonly lastHeartbeatAt: Date | null;
  /** Machine requests that it works on. */
  readonly leases: number;
}

/** A provider of the platform's that an agent has spoken for. */
export interface ProviderSilence {
  readonly provider: string;
  /** Since any of its agents was heard. */
  readonly seconds: number;
}

/** How the installation is, over all tenants: a cross-tenant path, for the staff of the platform. */
export abstract class FleetRepository {
  abstract count(): Promise<FleetFigures>;
  abstract clusters(page: PageRequest, wish: FleetWish): Promise<Page<FleetCluster>>;
  /** Those that ended within the last day, slowest first. */
  abstract operations(page: PageRequest, kind: string | undefined): Promise<Page<FleetOperation>>;
  /** Of the platform's own providers, whoever was silent for longest first. */
  abstract agents(page: PageRequest): Promise<Page<FleetAgent>>;
  abstract silences(): Promise<readonly ProviderSilence[]>;
}
