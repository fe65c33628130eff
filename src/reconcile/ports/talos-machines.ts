import type { SecretsBundle } from '../../domain/machine-config/secrets/secrets-bundle';
import type { MachineDisk } from '../../domain/storage/choose-install-disk';
import type { KubernetesObject } from '../../domain/manifest/read-manifest';
import type { MachineFacts } from '../../domain/machines/machine-facts';
import type { Overlay } from '../../domain/schematic/schematic';
import type { ImageStore } from '../../domain/machines/installer-store';
import type { RollbackRecords } from '../../domain/versions/check-upgrade-call';

export interface RunningImage {
  readonly platform: string;
  readonly secureBoot: boolean;
  /** Empty if the image is not from an Image Factory. */
  readonly schematicId: string;
  /** The schematic as YAML. It may contain secrets. */
  readonly schematicText?: string;
  readonly overlay?: Overlay;
}

export interface TalosTarget {
  /** Both endpoints are `host:port`. */
  readonly talosEndpoint: string;
  readonly kubernetesEndpoint: string;
  readonly role: 'control-plane' | 'worker';
  /** The UUID that a machine in maintenance mode must report to get a config. */
  readonly machineId?: string;
  /** The cluster's secrets. Until they exist, the machine can only be in maintenance mode. */
  readonly secrets?: SecretsBundle;
  /** Whether a probe also counts the konnectivity agents. */
  readonly konnectivity?: boolean;
  /** Whether a probe of a control-plane machine also reads when those agents last gained or lost their connection. */
  readonly watchesAgents?: boolean;
  /** Whether a probe of a control-plane machine also reads the state of CoreDNS and flannel, and the webhooks. */
  readonly hasWorkers?: boolean;
  /** Whether no config can give the machine a user volume. A probe then lists its volumes only until its services run. */
  readonly hasOnlySystemVolumes?: boolean;
  /** Whether a probe also lists the KubeSpan peers. */
  readonly watchesPeers?: boolean;
  /** Whether a probe also lists the running containers of the static pods. */
  readonly watchesContainers?: boolean;
  /** Whether a probe of a control-plane machine also reads its memory, although no pod status shows a kill. */
  readonly watchesMemory?: boolean;
  /** The Node of a ready worker, which a probe asks the API server to reach through konnectivity. */
  readonly agentNode?: string | undefined;
  /** The Nodes whose pending requests for serving certificates a probe of a control-plane machine also lists. */
  readonly servingNodes?: readonly string[] | undefined;
  /** Those requests count only if they were made with a client certificate of the signing CA. */
  readonly distrustsOldKubelets?: boolean;
  /** Whether a probe of a control-plane machine also checks the CA that pods get. */
  readonly watchesRootCa?: boolean;
  /** Whether a probe of a control-plane machine also reads the file of its serving chain. */
  readonly watchesChain?: boolean;
  /** Hints that the machine is in maintenance mode, which makes a probe cheaper. */
  readonly expectsMaintenance?: boolean;
  /** If the Talos API does not answer, a probe waits longer than usual for the API server. */
  readonly awaitsSlowApi?: boolean;
  /** A probe waits several times longer than usual for each answer. */
  readonly hasLongDeadline?: boolean;
}

/** A target with its cluster's credentials, which every call but a first config needs. */
export type ConfiguredTarget = TalosTarget & { readonly secrets: SecretsBundle };

export interface ConfigVerdict {
  /** needs-reboot: the config was not applied, because it needs a reboot. */
  readonly outcome: 'applied' | 'rejected' | 'needs-reboot';
  /** Talos's message: warnings, result or rejection reason. */
  readonly message: string;
}

export type ConfigMode = 'maintenance' | 'live' | 'reboot';

export interface ResetOptions {
  /** Partitions to wipe; STATE and EPHEMERAL bring a machine back to maintenance mode. */
  readonly wipeLabels: readonly string[];
  /** Volumes to wipe only if they have their own partition: naming one that has none can fail the whole reset. */
  readonly wipeIfDedicated?: readonly string[];
  readonly reboot: boolean;
}

/** Returns a machine to maintenance mode, without its identity and data. */
export const WIPE: ResetOptions = {
  wipeLabels: ['STATE', 'EPHEMERAL'],
  // These are directories on EPHEMERAL, unless a VolumeConfig (Talos 1.14+) gives them partitions.
  wipeIfDedicated: ['ETCD', 'CRI', 'KUBELET', 'LOG'],
  reboot: true,
};

/** `unchanged`: the installer failed before it switched the boot slots. `failed`: it failed later. */
export type InstallerEnd = 'finished' | 'failed' | 'unchanged';

/** Keeps the installer from running twice in one boot. Up to Talos 1.12 it is not asked, because every run ends the boot. */
export interface InstallerGuard {
  /** Whether an installer has run in this boot, so that only the reboot is left. If it throws, the machine stays up. */
  hasRun(bootId: string): boolean;
  /** Call it just before the installer starts, and call its result only if the installer's end is known. */
  begin(bootId: string): Promise<(end: InstallerEnd) => Promise<void>>;
}

export interface TalosUpgrade {
  /** The running version, without `v`. The client refuses to downgrade a managed machine. */
  readonly observed: string;
  readonly target: string;
  readonly managed: boolean;
  /** Installer image of the target version. */
  readonly image: string;
  readonly installer: InstallerGuard;
  /** Where the installer's image is kept; a full disk is not used. Talos up to 1.12 chooses that itself. */
  readonly imageStore: ImageStore;
  /**
   * A final check between installation and reboot, for Talos versions that do not check etcd. If it throws, the machine
   * stays up.
   */
  readonly beforeReboot?: () => Promise<void>;
  /** A machine without a config accepts the upgrade, but only through SideroLink. */
  readonly mode?: 'maintenance';
}

export interface TalosRollbackCall {
  /** The boot for which the rollback was planned. */
  readonly bootId: string;
  readonly records: RollbackRecords;
  /** Called just before the call is sent. If it throws, nothing is sent. */
  readonly beforeCall: () => Promise<void>;
}

export interface MachineImage {
  /**
   * `kubelet`: the system namespace of the CRI containerd, from which Talos runs the kubelet. `cri`: the images of pods.
   */
  readonly namespace: 'kubelet' | 'cri';
  readonly image: string;
}

export interface LogSource {
  /** The component: `kubelet`, or a static pod such as `kube-apiserver`. */
  readonly component: string;
  readonly nodeName: string;
}

export interface PodContainer extends LogSource {
  /** The first 12 characters of the container's ID. */
  readonly id: string;
}

/** The Talos API of machines. Each call ends within its own deadline. */
export abstract class TalosMachines {
  /**
   * Reports an unreachable machine as a fact.
   * @throws WorkerLags if a call timed out while this process lagged.
   */
  abstract probe(target: TalosTarget): Promise<MachineFacts>;

  /**
   * Lists the machine's disks in Talos's order. `maintenance` mode needs no authentication.
   * @throws DomainError `unavailable` when the machine does not answer.
   */
  abstract listDisks(target: TalosTarget, mode: ConfigMode): Promise<readonly MachineDisk[]>;

  /**
   * Describes the image that the machine runs. `maintenance` mode needs no authentication.
   * @throws DomainError `unavailable` when the machine does not answer.
   */
  abstract readRunningImage(target: TalosTarget, mode: ConfigMode): Promise<RunningImage>;

  /**
   * Sends a whole config. `maintenance` sends it without authentication to a machine that has none; `live` changes a
   * running machine and never lets it reboot; `reboot` lets it reboot when the change needs that.
   * @throws DomainError `unavailable` when the machine does not answer or is busy: send it again.
   */
  abstract applyConfig(target: TalosTarget, yaml: string, mode: ConfigMode): Promise<ConfigVerdict>;

  /**
   * Stores a config for the machine's next boot, and changes nothing that runs. A later config replaces it. One that Talos
   * refuses is dropped, and the machine keeps its config.
   * @throws DomainError `unavailable` when the machine does not answer.
   */
  abstract stageConfig(target: ConfiguredTarget, yaml: string): Promise<void>;

  /**
   * The config that the machine runs with, secrets included.
   * @throws DomainError `unavailable` when the machine does not answer.
   */
  abstract readConfig(target: ConfiguredTarget): Promise<string>;

  /**
   * The last lines of the log of a Kubernetes component's current container.
   * @throws DomainError `unavailable` when the machine does not answer; `refused` when there is no such container.
   */
  abstract readLog(target: ConfiguredTarget, source: LogSource): Promise<string>;

  /**
   * Bootstraps etcd; with `recover`, from the uploaded snapshot. On `not-yet`, Talos is not ready: retry.
   * @throws DomainError `unavailable` when the machine does not answer.
   */
  abstract bootstrap(
    target: ConfiguredTarget,
    from?: 'recover',
  ): Promise<'started' | 'already-bootstrapped' | 'not-yet'>;

  /**
   * Installs Talos, unless an installer has run in this boot, and reboots. Returns once the machine has pulled the image and accepted the call.
   * @throws DomainError `refused` if the upgrade is invalid or rejected, with `INSTALLER_FAILED` if the installer fails;
   * `unavailable` if the machine is unreachable or busy.
   */
  abstract upgrade(target: ConfiguredTarget, upgrade: TalosUpgrade): Promise<void>;

  /**
   * Makes the other boot slot the default, and reboots.
   * @throws DomainError `refused` if the records do not allow it, with `MACHINE_REFUSED` if Talos rejects it; `stale` if the
   * machine has rebooted; `unavailable` if it is unknown whether the call arrived.
   */
  abstract rollBack(target: ConfiguredTarget, call: TalosRollbackCall): Promise<void>;

  /**
   * Pre-pulls images.
   * @param talosVersion the running version, without v, which selects the API.
   * @throws DomainError `refused` if a pull fails; `unavailable` when the machine does not answer.
   */
  abstract pullImages(
    target: ConfiguredTarget,
    talosVersion: string,
    images: readonly MachineImage[],
  ): Promise<void>;

  /**
   * The bootstrap manifests as this control-plane machine renders them now: CoreDNS, flannel, kube-proxy, roles.
   * @throws DomainError `unavailable` when the machine does not answer.
   */
  abstract bootstrapManifests(target: ConfiguredTarget): Promise<readonly KubernetesObject[]>;

  /**
   * Restarts the kubelet, which registers its Node. Pods keep running.
   * @throws DomainError `unavailable` when the machine does not answer.
   */
  abstract restartKubelet(target: ConfiguredTarget): Promise<void>;

  /**
   * Stops a static pod's container, which the kubelet then replaces. Does nothing if that container no longer runs.
   * @throws DomainError `unavailable` when the machine does not answer.
   */
  abstract restartContainer(target: ConfiguredTarget, container: PodContainer): Promise<void>;

  /** @throws DomainError `unavailable` when the machine does not answer. */
  abstract reboot(target: ConfiguredTarget): Promise<void>;

  /**
   * Powers the machine off without draining its Node.
   * @throws DomainError `unavailable` when the machine does not answer.
   */
  abstract shutDown(target: ConfiguredTarget): Promise<void>;

  /**
   * Transfers etcd leadership to another member, if this machine is the leader.
   * @throws DomainError `unavailable` when the machine does not answer.
   */
  abstract forfeitLeadership(target: ConfiguredTarget): Promise<void>;

  /**
   * Removes this machine's etcd member and its data. Reset the machine afterwards, or it rejoins on boot.
   * @throws DomainError `unavailable` when the machine does not answer; `refused` if Talos or etcd rejects it.
   */
  abstract leaveEtcd(target: ConfiguredTarget): Promise<void>;

  /**
   * Removes another etcd member by ID (16 hex digits). Succeeds if the member is already gone.
   * @throws DomainError `unavailable` when the machine does not answer; `refused` if etcd rejects it.
   */
  abstract removeMember(via: ConfiguredTarget, memberId: string): Promise<void>;

  /**
   * Wipes the machine without leaving etcd. Use after it has left, or when the cluster is deleted.
   * @throws DomainError `unavailable` when the machine does not answer.
   */
  abstract reset(target: ConfiguredTarget, options: ResetOptions): Promise<void>;
}
