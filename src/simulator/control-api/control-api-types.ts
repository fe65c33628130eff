import type { Fault } from '../machine/faults';
import type { BackendChoice } from '../machine/backends/kube-backend';

export interface MachineDisk {
  /** The device name without /dev/, such as `nvme0n1`. */
  readonly name: string;
  /** The disk size in bytes. */
  readonly size: number;
  readonly transport?: string;
  readonly serial?: string;
  readonly cdrom?: boolean;
  readonly readonly?: boolean;
  readonly symlinks?: readonly string[];
  /** The whole disk's filesystem. A boot medium has `iso9660` and a label such as `TALOS_V1_13_9`. */
  readonly filesystem?: string;
  readonly label?: string;
  readonly partitions?: readonly { readonly label?: string; readonly filesystem?: string }[];
}

/** PUT /machines/{ref}. Idempotent: the same ref is the same machine. */
export interface PutMachineBody {
  readonly requestId?: string;
  /** The machine's SMBIOS UUID; random if absent. */
  readonly machineId?: string;
  readonly site?: string;
  /** The simulated host in its site; `host-1` if absent. */
  readonly host?: string;
  readonly cpus?: number;
  readonly memoryBytes?: number;
  readonly diskBytes?: number;
  /** Makes `vda` a data disk of this size, and `vdb` the disk of `diskBytes`. A provider may list them in this order. */
  readonly dataDiskBytes?: number;
  /** The disks default to an empty CD drive, `vda` of `diskBytes`, and `vdb`. */
  readonly disks?: readonly MachineDisk[];
  /** The Talos version, with an optional `v` prefix. */
  readonly talosVersion: string;
  readonly schematicId?: string;
  /** The boot image's schematic as YAML, if another Image Factory built it. It replaces `schematicId`. */
  readonly schematic?: string;
  /** The boot image's platform; `metal` if absent. */
  readonly platform?: string;
  /** The firmware boots only signed images. */
  readonly secureBoot?: boolean;
  /** The machine is a clone of a disk image, so Talos is installed and its first config runs no installer. */
  readonly diskImage?: boolean;
  readonly network?: ReportedNetwork;
  /** Only the SideroLink kernel arguments have an effect. A stopped, linked machine takes new ones for its next boot. */
  readonly kernelArgs?: readonly string[];
}

/** What a machine says about its network. It still listens on the simulator's address. */
export interface ReportedNetwork {
  /** With prefix lengths. */
  readonly addresses?: readonly string[] | undefined;
  readonly gateway?: string | undefined;
  readonly resolvers?: readonly string[] | undefined;
  readonly mtu?: number | undefined;
  /** A name for the NAT that the machine is behind. KubeSpan is down between two different ones. */
  readonly nat?: string | undefined;
}

/** POST /machines/{ref}/power with `{action}`. */
export const POWER_SWITCHES = ['on', 'off', 'cycle'] as const;
export type PowerSwitch = (typeof POWER_SWITCHES)[number];

export interface RemovalTerms {
  /** Responds with 409 if the machine is running. */
  readonly onlyIfStopped?: boolean;
  /** Keeps the machine's files in `kept-disks` for this long. DELETE /expired-disks then removes them. */
  readonly keepDiskSeconds?: number;
}

export const MACHINE_STATES = ['booting', 'maintenance', 'configured', 'stopped'] as const;
export type MachineState = (typeof MACHINE_STATES)[number];

export interface MachineView {
  readonly ref: string;
  readonly machineId: string;
  readonly requestId: string;
  readonly site: string;
  readonly host: string;
  readonly state: MachineState;
  readonly stage: string;
  readonly hostname: string;
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly diskBytes: number;
  readonly dataDiskBytes?: number;
  readonly talosVersion: string;
  readonly schematicId: string;
  readonly addresses: readonly string[];
  readonly talosEndpoint: string;
  readonly kubernetesEndpoint: string;
  /** The Kubernetes backend; absent until the machine is part of a bootstrapped cluster. */
  readonly kubernetes?: BackendChoice;
  /** The machine was booted with `siderolink.api`. */
  readonly linked?: boolean;
  readonly fault: Fault;
  readonly simulated: true;
}

/** The response of GET /machines[?site=x]. */
export interface MachineList {
  readonly machines: readonly MachineView[];
}

/** PUT /faults. Without `machine`, the fault applies to every machine. */
export interface PutFaultBody extends Fault {
  readonly machine?: string;
}

/** The response of GET /. */
export interface SimulatorInfo {
  readonly simulated: true;
  readonly etcd: 'real' | 'modelled';
  /** The value for cluster.discovery.registries.service.endpoint. */
  readonly discoveryEndpoint: string;
  readonly imageFactory: string;
  readonly machines: number;
}

export interface ControlApiProblem {
  readonly error: string;
}
