export interface MachineShape {
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly diskBytes: number;
  /** The size of a second, blank disk; see `BaseProvider.supportsDataDisks`. */
  readonly dataDiskBytes?: number;
}

/** Talos reads the serial of a virtio-blk or NVMe disk, but not of a virtio-scsi disk. */
export const DATA_DISK_SERIAL = 'quorate-data';

export const totalDiskBytes = ({ diskBytes, dataDiskBytes = 0 }: MachineShape): number =>
  diskBytes + dataDiskBytes;

export interface WorkRequest {
  readonly id: string;
  /** A DNS label, unique within the provider. Tag the machine with it, to find a partly created one again. */
  readonly name: string;
  readonly shape: MachineShape;
  readonly talosVersion: string;
  readonly schematicId: string;
  /** An earlier lease holder started to create this machine. Adopt it; do not create another. */
  readonly machineRef?: string;
  readonly attempt: number;
  /** Failure domains of the set's other machines; see `leastUsedDomain`. */
  readonly peerFailureDomains: readonly string[];
  /** Provision: create no machine in these; see `BaseProvider.supportsClosedDomains`. Absent if there are none. */
  readonly closedFailureDomains?: readonly string[];
  /** Provision: give a new machine none of these, because clusters hold them as service addresses. Absent if there are none. */
  readonly reservedAddresses?: readonly string[];
  readonly ordinal: number;
  /** The cluster's ID, for anti-affinity and network isolation. */
  readonly clusterId?: string;
  /** The machine is an etcd member: never take two of one cluster down together. */
  readonly controlPlane?: boolean;
  /** Provision: the machine takes the place of another. Let no reserve or overcommit limit refuse it, if it fits. */
  readonly isRepair?: boolean;
  /**
   * Deprovision: never stop the machine. The SDK has just checked that it is stopped or absent; if your infrastructure has a
   * conditional delete, use it too.
   */
  readonly onlyIfStopped?: boolean;
  /** Deprovision: keep its disks for this long if you can. The machine itself must never run again. */
  readonly keepDiskSeconds?: number;
  /**
   * Deprovision: the machine has just answered or accepted a reset, or a person has approved its deletion. Without this,
   * do not delete by an ID that may have been reused: check the machine's UUID, or throw IDENTITY_UNCONFIRMED.
   */
  readonly identityConfirmed?: boolean;
  /** Provision: if Quorate cannot reach your machines, boot with this configuration and report `linked`. */
  readonly join?: JoinConfiguration;
  /** Provision: always true. The server tells when the machine has booted from its disk. */
  readonly reportsInstallation?: boolean;
  /**
   * Provision: the machine lost its link before Talos was installed. The SDK has just stopped it, and `join` has a fresh
   * secret. Boot it with that. Never create another machine, and leave its disk as it is.
   */
  readonly rejoin?: boolean;
}

/** Makes Talos connect to Quorate by SideroLink. Use either field. Both contain a secret for this one machine. */
export interface JoinConfiguration {
  readonly kernelArgs: readonly string[];
  readonly configDocuments: string;
}

export interface Work {
  readonly request: WorkRequest;
  /** Aborted when the lease is lost, the agent stops, or after two hours. Stop all work: another agent may have taken over. */
  readonly signal: AbortSignal;
  /** Report the machine's reference as soon as it exists. Throws when the lease is lost. */
  readonly progress: (
    step: string,
    index: number,
    count: number,
    message: string,
    machineRef?: string,
  ) => Promise<void>;
}

/** The work that the SDK passes to a provider. */
export interface LeasedWork extends Work {
  /** Asks for the UUID of the machine that has joined by SideroLink for this request, if one has. */
  readonly joinedMachineId: () => Promise<string | undefined>;
}

export interface InventoryMachine {
  /** The machine's reference: unique within the provider, and never reused. */
  readonly machineRef: string;
  /** UUID that the machine itself reports (SMBIOS). */
  readonly machineId: string;
  readonly addresses: readonly string[];
  /** host:port; defaults to the first address and port 50000. */
  readonly talosEndpoint?: string;
  /** host:port; defaults to the first address and port 6443. */
  readonly kubernetesEndpoint?: string;
  /** A zone or a rack, when the provider has several. */
  readonly failureDomain?: string;
  /** The request for this machine; absent if it was not requested. */
  readonly requestId?: string;
  /** The machine was booted with `WorkRequest.join`, and needs no address. */
  readonly linked?: boolean;
  /** The linked machine can still boot the Talos image; see `InstallationControl`. */
  readonly awaitsInstallation?: boolean;
  /** Inventory only: such a machine runs in maintenance mode without its join configuration, so it cannot call Quorate. */
  readonly lostJoin?: boolean;
}

export interface MachinePatch {
  readonly name: string;
  readonly contentYaml: string;
}

export interface ProvisionedMachine extends InventoryMachine {
  readonly patches?: readonly MachinePatch[];
}

/** A paused or hung machine is `running`. `stopped` and `absent` let Quorate destroy the machine. */
export type PowerState = 'running' | 'stopped' | 'absent' | 'unknown';

export interface PowerTarget {
  readonly requestId: string;
  readonly machineRef: string;
}

export interface PowerControl {
  /** Look up this one machine; use no list or cache. Throw when unsure: any error is reported as `unknown`. */
  state(machine: PowerTarget, signal: AbortSignal): Promise<PowerState>;
  on(machine: PowerTarget, signal: AbortSignal): Promise<void>;
  /** Cuts the power, then starts the machine. */
  cycle(machine: PowerTarget, signal: AbortSignal): Promise<void>;
}

/** Gives a linked machine that is reported with `awaitsInstallation` another attempt if its installation fails. */
export interface InstallationControl {
  /** Cuts the power, and resolves once `PowerControl.state` says `stopped`. `provision` follows, with `rejoin`. */
  stop(machine: PowerTarget, signal: AbortSignal): Promise<void>;
  /**
   * The machine has booted from its disk, so remove its Talos image and join secret without restarting it. Called after
   * each inventory that lists the machine with `awaitsInstallation`.
   */
  finish?(machine: PowerTarget, signal: AbortSignal): Promise<void>;
}

/** Amounts of memory and storage are in bytes. Negative ones count as 0. */
export interface ResourceCapacity {
  /** Resources of one kind with the same ID are counted once, also across providers. Omit it if nothing shares this one. */
  readonly id?: string;
  readonly total: number;
  /** What all users of the infrastructure have been given, whether they use it or not. */
  readonly promised: number;
  /** What new machines may still take together. Omit it if your placement does not limit the sum. */
  readonly available?: number;
  /** The most that one machine may take. */
  readonly machineLimit?: number;
  /** `available` does not limit a request with `isRepair`. */
  readonly exemptsRepairs?: boolean;
}

/** Omit a resource that you do not know. It then limits nothing. */
export interface DomainCapacity {
  /** As in `InventoryMachine.failureDomain`. Omit it if the provider has only one. */
  readonly name?: string;
  /** Why it takes no machine now, such as `is offline`. It must contain no secrets. */
  readonly problem?: string;
  readonly memory?: ResourceCapacity;
  readonly cpus?: ResourceCapacity;
  readonly storage?: ResourceCapacity;
  /** Each machine takes one. */
  readonly addresses?: ResourceCapacity;
}

export interface ServiceAddress {
  /** IPv4. */
  readonly address: string;
  /** As in `WorkRequest`. */
  readonly clusterId: string;
}

/**
 * Lets a cluster's workers announce addresses for its load balancers. Change them only in `assign`, so that they stay as
 * they are while the server is unreachable.
 */
export interface ServiceAddressControl {
  /** At most 1,024 IPv4 addresses that nothing else uses. The server assigns them. */
  readonly range: { readonly first: string; readonly last: string };
  /**
   * Gives each cluster's workers these addresses, and removes all others. Resolves once that is in force. It is called
   * after each change and as often as the inventory, so it also reaches new workers.
   */
  assign(all: readonly ServiceAddress[], signal: AbortSignal): Promise<void>;
  /** What any firewall has now. Throw unless you have read them all: an address that is missing can go to another tenant. */
  list(signal: AbortSignal): Promise<readonly ServiceAddress[]>;
}

export interface PlatformEndpoint {
  /** A name or an IP address. */
  readonly host: string;
  /** `tcp` or `udp`. */
  readonly protocol: string;
  readonly firstPort: number;
  readonly lastPort: number;
}

/** The owner's choice; see StrictIsolation in provider.proto. Machines must reach the `endpoints` in any case. */
export interface Isolation {
  readonly isStrict: boolean;
  readonly endpoints: readonly PlatformEndpoint[];
}

/** Lets a provider sign join tokens itself; see JoinSigning in provider.proto. */
export interface JoinSigning {
  readonly linkUrl: string;
  readonly providerId: string;
  readonly secret: string;
}

/** A provider's records, which Quorate stores encrypted. One agent at a time holds the lease on them. */
export interface ProviderState {
  /** The entries at the start of the lease. */
  readonly entries: ReadonlyMap<string, Uint8Array>;
  /** Aborted when another agent has taken the lease, the platform was restored, or the agent stops. */
  readonly signal: AbortSignal;
  /** The lease has expired because the server is unreachable. Change nothing until it is renewed. */
  readonly isExpired: boolean;
  /** Undefined if the installation has no link role. The secret can change. */
  readonly signing: JoinSigning | undefined;
  /** Calls `listener` whenever `isExpired` or `signing` may have changed. */
  onChange(listener: () => void): void;
  /** Stores an entry, or deletes it if `value` is undefined. Writes keep their order, and wait out a server outage. */
  write(key: string, value: Uint8Array | undefined): Promise<void>;
}

/** Calls must be idempotent: they may be repeated at any time, including after a crash. */
export interface BaseProvider {
  /** Resolves when the machine exists and its Talos API can be reached. */
  provision(work: LeasedWork): Promise<ProvisionedMachine>;
  /** Resolves when the machine is destroyed, or if it never existed. */
  deprovision(work: LeasedWork): Promise<void>;
  /** Omit it only if the infrastructure cannot list machines. Quorate then does not notice a deleted one. */
  list?(signal: AbortSignal): Promise<readonly InventoryMachine[]>;
  /**
   * Called whenever this agent gets the lease on the provider's state; resolve once `state.signal` is aborted. An agent
   * with this method claims requests only while it holds that lease.
   */
  useState?(state: ProviderState): Promise<void>;
  /** A current fault, shown to the provider's operators. It must contain no secrets. */
  readonly problem?: string | undefined;
  /** Lets Quorate power-cycle a hung machine, and confirm that a machine is down before replacing it. */
  readonly powerControl?: PowerControl;
  /** Needs `powerControl` and `list`. */
  readonly installation?: InstallationControl;
  /**
   * Machines of different clusters cannot reach each other, and a new disk holds nobody's data. The platform may then offer
   * them to tenants as workers.
   */
  readonly isolatesClusters?: boolean;
  /**
   * A firewall separates clusters, but crafted frames may pass, or a new disk may hold an earlier one's blocks. Offered
   * classes get replacements, but cannot grow.
   */
  readonly partlyIsolatesClusters?: boolean;
  /** Called after each heartbeat. An agent with this method claims no request before the first call. */
  useIsolation?(isolation: Isolation): void;
  /** Only for a provider of the platform. */
  readonly serviceAddresses?: ServiceAddressControl | undefined;
  /**
   * `provision` gives a machine with `shape.dataDiskBytes` a second disk with the serial `DATA_DISK_SERIAL`, from which it
   * never boots. `deprovision` deletes or keeps it like the first. Without this, the provider provisions no such request.
   */
  readonly supportsDataDisks?: boolean;
  /** `provision` creates no machine in `WorkRequest.closedFailureDomains`, which `leastUsedDomain` leaves out. */
  readonly supportsClosedDomains?: boolean;
  /** The room in each failure domain, by the rules that `provision` applies. Called about once a minute. */
  capacity?(signal: AbortSignal): Promise<readonly DomainCapacity[]>;
  /** Deletes disks whose `keepDiskSeconds` have passed. Called at start and every ten minutes. */
  removeExpiredDisks?(signal: AbortSignal): Promise<void>;
}

/** A provider with an inventory. */
export interface InfraProvider extends BaseProvider {
  provision(work: Work): Promise<ProvisionedMachine>;
  deprovision(work: Work): Promise<void>;
  /** All machines of this provider, including unrequested and stopped ones and those without an address. */
  list(signal: AbortSignal): Promise<readonly InventoryMachine[]>;
}

export const PROVIDER_ERROR_CODES = [
  'QUOTA_EXCEEDED',
  'RATE_LIMITED',
  'CAPACITY_DEPLETED',
  'INVALID_CONFIG',
  'DEPENDENCY',
  'IMAGE_UNAVAILABLE',
  'INTERNAL',
  'IDENTITY_UNCONFIRMED',
] as const;
export type ProviderErrorCode = (typeof PROVIDER_ERROR_CODES)[number];

export interface RetryAdvice {
  readonly retryable?: boolean;
  /** Minimum retry delay. If absent, the server's backoff applies. */
  readonly retryAfterSeconds?: number;
}

/** A failure whose message may be shown to the provider's operators. It must contain no secrets. */
export class ProviderError extends Error {
  override readonly name = 'ProviderError';
  readonly retryable: boolean;
  readonly retryAfterSeconds: number;

  constructor(
    readonly code: ProviderErrorCode,
    message: string,
    { retryable = true, retryAfterSeconds = 0 }: RetryAdvice = {},
  ) {
    super(message);
    this.retryable = retryable;
    this.retryAfterSeconds = retryAfterSeconds;
  }
}
