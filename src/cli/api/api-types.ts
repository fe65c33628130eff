/** The answers of the REST API as far as the commands read them; the server may send more. */

export interface Condition {
  readonly type: string;
  readonly status: 'True' | 'False' | 'Unknown';
  readonly reason: string;
  readonly message: string;
  readonly lastTransitionTime: string;
}

export interface Cluster {
  readonly id: string;
  readonly name: string;
  readonly managed: boolean;
  readonly size: string | null;
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  readonly state: string;
  readonly conditions: readonly Condition[];
  readonly endpoint: string;
  readonly createdAt: string;
  readonly deleteRequestedAt: string | null;
  readonly pause: Hold | null;
}

/** Somebody's word that stops something. */
export interface Hold {
  readonly by: string;
  readonly at: string;
  readonly reason: string;
}

export interface StuckObject {
  /** Absent in a tenant's own list. */
  readonly tenant?: string | null;
  readonly cluster: string | null;
  readonly kind: string;
  readonly name: string;
  readonly waitsFor: string;
  readonly since: string;
  readonly message: string;
  readonly action: string;
  readonly forceable: boolean;
}

export interface UpgradeRun {
  readonly cluster: string;
  readonly state: string;
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  readonly hold: Hold | null;
  readonly conditions: readonly Condition[];
}

export interface ClusterMachine {
  readonly name: string;
  readonly set: string;
  readonly role: string;
  readonly managed: boolean;
  readonly state: string;
  readonly ready: boolean;
  readonly talosVersion: string | null;
  readonly kubernetesVersion: string | null;
  readonly message: string;
  readonly marks: readonly (Hold & { readonly kind: string })[];
  readonly createdAt: string;
}

const FINAL_STATES = ['Succeeded', 'Failed', 'Superseded'] as const;

export interface OperationStep {
  readonly name: string;
  readonly state: string;
  readonly startedAt: string | null;
  readonly finishedAt: string | null;
  readonly message: string;
}

export interface Operation {
  readonly id: string;
  readonly kind: string;
  readonly state: 'Pending' | 'Running' | (typeof FINAL_STATES)[number];
  readonly cluster: string | null;
  readonly steps: readonly OperationStep[];
  readonly message: string;
  readonly error: { readonly code: string; readonly message: string } | null;
  readonly createdAt: string;
  readonly finishedAt: string | null;
}

export const isFinal = ({ state }: Operation): boolean => FINAL_STATES.some((final) => final === state);

export interface Violation {
  readonly file?: string;
  readonly line?: number;
  readonly column?: number;
  readonly path: string;
  readonly code: string;
  readonly reason: string;
  readonly remedy: string;
}

export interface SyncedTemplate extends Operation {
  /** The operation is an earlier one: there was nothing to change. */
  readonly unchanged: boolean;
  readonly warnings: readonly Violation[];
}

export interface CheckedTemplate {
  readonly cluster: string;
  readonly warnings: readonly Violation[];
}

export interface PreviewGroup {
  readonly machineSet: string;
  /** A machine with settings of its own. */
  readonly machine: string | null;
  readonly machines: number;
  readonly effect: 'install' | 'none' | 'live' | 'reboot' | 'remove';
  readonly reboot: readonly string[];
  /** Unified. */
  readonly diff: string;
}

export interface SyncPreview extends CheckedTemplate {
  readonly managed: boolean;
  readonly action: 'create' | 'update' | 'none' | 'refused';
  readonly violations: readonly Violation[];
  readonly groups: readonly PreviewGroup[];
  readonly consequences: readonly { readonly what: string; readonly destructive: boolean }[];
  readonly token: string | null;
  readonly changes: readonly {
    readonly path: string;
    readonly change: 'added' | 'removed' | 'changed';
    readonly before?: string;
    readonly after?: string;
  }[];
}

export interface RenderedTemplate extends CheckedTemplate {
  readonly resources: readonly {
    readonly kind: string;
    readonly name: string;
    readonly spec: Readonly<Record<string, unknown>>;
  }[];
}

export interface ExportedTemplate {
  readonly template: string;
  /** Relative path to text. */
  readonly files: Readonly<Record<string, string>>;
}

export interface TemplateStatus {
  readonly cluster: string;
  readonly exists: boolean;
  readonly inSync: boolean;
  readonly status: Cluster | null;
  readonly operation: Operation | null;
}

/** Of a machine that was given up as unhealthy. */
export interface Replacement {
  readonly machine: string;
  readonly reason: string;
  readonly message: string;
  readonly arithmetic: Readonly<Record<string, unknown>>;
  readonly attempt: number;
  readonly outcome: string;
  readonly startedAt: string;
}

export interface Explain {
  readonly cluster: string;
  readonly state: string;
  readonly summary: string;
  readonly next: readonly { readonly type: string; readonly target: string; readonly because: string }[];
  readonly waiting: readonly { readonly on: string; readonly message: string }[];
  readonly refused: readonly {
    readonly action: string;
    readonly target: string;
    readonly reason: string;
    readonly arithmetic?: Readonly<Record<string, unknown>>;
  }[];
  readonly replacements: readonly Replacement[];
  readonly conditions: readonly Condition[];
}

export interface Event {
  readonly id: string;
  readonly cluster: string | null;
  readonly type: string;
  readonly reason: string;
  readonly message: string;
  readonly count: number;
  readonly lastAt: string;
}

export interface TimelineEntry {
  readonly at: string;
  readonly kind: string;
  readonly id: string;
  readonly type: string;
  readonly reason: string;
  readonly message: string;
  readonly count: number;
}

export interface Backup {
  readonly id: string;
  readonly cluster: string;
  readonly clusterId: string;
  readonly takenAt: string;
  readonly reason: string;
  readonly snapshotBytes: number;
  readonly storedBytes: number;
  readonly talosVersion: string;
  readonly verifiedAt: string | null;
  readonly drilledAt: string | null;
  readonly broken: string | null;
}

export interface BackupBucket {
  readonly endpoint: string;
  readonly region: string;
  readonly bucket: string;
  readonly accessKeyId: string;
  readonly since: string;
}

export interface BackupDownload {
  readonly url: string;
  readonly expiresAt: string;
  readonly fileName: string;
  readonly bytes: number;
  readonly sha256: string;
}

export interface Machine {
  readonly id: string;
  readonly provider: string;
  readonly cluster: string | null;
  readonly hostname: string | null;
  readonly contact: string;
  readonly stage: string | null;
  readonly talosVersion: string | null;
  readonly firstSeenAt: string;
}

export interface MachineClass {
  readonly name: string;
  readonly provider: string;
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly diskBytes: number;
  readonly createdAt: string;
}

export interface Provider {
  readonly name: string;
  readonly health: string;
  readonly lastHeartbeatAt: string | null;
  readonly createdAt: string;
}

export interface Tenant {
  readonly name: string;
  readonly displayName: string;
  readonly createdAt: string;
}

export interface RoleBinding {
  readonly id: string;
  readonly issuer: string;
  readonly group: string;
  readonly role: string;
  readonly clusters: readonly string[] | null;
  readonly createdBy: string;
  readonly createdAt: string;
}

export interface SupportSession {
  readonly id: string;
  readonly staff: string;
  readonly reason: string;
  readonly clusters: readonly string[];
  readonly elevation: { readonly clusters: readonly string[]; readonly reason: string } | null;
  readonly openedAt: string;
  readonly expiresAt: string;
  readonly endedAt: string | null;
  readonly endedBy: string | null;
}

export interface SupportConsent {
  readonly given: boolean;
  readonly until: string | null;
  readonly by: string | null;
}

export interface Caller {
  /** Of the token. */
  readonly name: string;
  readonly role: string;
  readonly tenant: string;
  /** Inside a support session. */
  readonly support?: {
    readonly reason: string;
    readonly expiresAt: string;
    readonly clusters: readonly { readonly name: string; readonly elevated: boolean }[];
  } | null;
}

export interface Token {
  readonly name: string;
  readonly role: string;
  /** null = for all of the tenant. */
  readonly clusters: readonly string[] | null;
  readonly validFrom: string | null;
  readonly createdAt: string;
  readonly expiresAt: string | null;
  readonly revokedAt: string | null;
  readonly lastUsedAt: string | null;
}

export interface ProviderAgent {
  readonly name: string;
  readonly softwareVersion: string;
  readonly registeredAt: string;
  readonly lastHeartbeatAt: string | null;
  readonly revokedAt: string | null;
}

export interface AuditRow {
  readonly seq: number;
  readonly at: string;
  readonly actor: string;
  readonly action: string;
  readonly object: string;
  readonly outcome: string;
}

export interface AuditVerdict {
  readonly intact: boolean;
  readonly rows: number;
  readonly fault: { readonly seq: number; readonly reason: string } | null;
}

export interface Options {
  readonly managedControlPlanes: boolean;
  readonly providers: readonly string[];
  readonly sizes: readonly {
    readonly name: string;
    readonly machines: number;
    readonly cpus: number;
    readonly memoryBytes: number;
    readonly diskBytes: number;
  }[];
  readonly talosVersions: readonly {
    readonly version: string;
    readonly kubernetes: { readonly min: string; readonly max: string };
    /** The same for managed control planes; null: none can be created with it. */
    readonly managed: { readonly min: string; readonly max: string } | null;
  }[];
}

export interface UpgradeTarget {
  readonly version: string;
  readonly allowed: boolean;
  readonly reason?: string;
  readonly remedy?: string;
  /** The version to go to first. */
  readonly next?: string;
  readonly warnings: readonly { readonly reason: string }[];
}

/** Of other versions for a living cluster. */
export interface UpgradePlan {
  readonly cluster: string;
  readonly allowed: boolean;
  readonly violations: readonly Violation[];
  readonly warnings: readonly Violation[];
  readonly operations: readonly string[];
  readonly checks: readonly {
    readonly name: string;
    readonly status: 'passed' | 'waits' | 'warning';
    readonly message: string;
  }[];
  readonly machines: readonly {
    readonly name: string;
    readonly machineSet: string;
    readonly reboots: boolean;
  }[];
  readonly consequences: readonly { readonly what: string; readonly destructive: boolean }[];
}

export interface ClusterUpgrades {
  readonly cluster: string;
  readonly talos: { readonly current: string; readonly targets: readonly UpgradeTarget[] };
  readonly kubernetes: { readonly current: string; readonly targets: readonly UpgradeTarget[] };
}
