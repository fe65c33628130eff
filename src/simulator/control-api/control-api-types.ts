import { z } from 'zod';
import type { Fault } from '../machine/faults';
import type { BackendChoice } from '../machine/backends/kube-backend';

export const text = z.string().min(1).max(256);
export const talosVersion = z.string().regex(/^v?1\.\d+\.\d+/);
const size = z.number().int().positive();

/** A boot medium has the filesystem `iso9660` and a label such as `TALOS_V1_13_9`. */
const Volume = z.strictObject({ label: text.optional(), filesystem: text.optional() });
const MachineDisk = Volume.extend({
  name: z.string().regex(/^[a-z][a-z0-9-]*$/, 'expected a device name without /dev/, such as nvme0n1'),
  /** The disk size in bytes. */
  size: z.number().int().nonnegative(),
  transport: text.optional(),
  serial: text.optional(),
  cdrom: z.boolean().optional(),
  readonly: z.boolean().optional(),
  symlinks: z.array(text).readonly().optional(),
  partitions: z.array(Volume).readonly().optional(),
});
export type MachineDisk = Readonly<z.infer<typeof MachineDisk>>;

/** What a machine says about its network. It still listens on the simulator's address. */
const ReportedNetwork = z.strictObject({
  /** With prefix lengths. */
  addresses: z.array(text).readonly().optional(),
  gateway: text.optional(),
  resolvers: z.array(text).readonly().optional(),
  mtu: size.optional(),
  /** A name for the NAT that the machine is behind. KubeSpan is down between two different ones. */
  nat: text.optional(),
});
export type ReportedNetwork = Readonly<z.infer<typeof ReportedNetwork>>;

/** PUT /machines/{ref}. Idempotent: the same ref is the same machine. */
export const PutMachineBody = z.strictObject({
  requestId: text.optional(),
  /** The machine's SMBIOS UUID; random if absent. */
  machineId: text.optional(),
  site: text.optional(),
  /** The simulated host in its site; `host-1` if absent. */
  host: text.optional(),
  cpus: size.optional(),
  memoryBytes: size.optional(),
  diskBytes: size.optional(),
  /** Makes `vda` a data disk of this size, and `vdb` the disk of `diskBytes`. A provider may list them in this order. */
  dataDiskBytes: size.optional(),
  /** The disks default to an empty CD drive, `vda` of `diskBytes`, and `vdb`. */
  disks: z.array(MachineDisk).readonly().optional(),
  talosVersion,
  schematicId: text.optional(),
  /** The boot image's schematic as YAML, if another Image Factory built it. It replaces `schematicId`. */
  schematic: z.string().optional(),
  /** The boot image's platform; `metal` if absent. */
  platform: text.optional(),
  /** The firmware boots only signed images. */
  secureBoot: z.boolean().optional(),
  /** The machine is a clone of a disk image, so Talos is installed and its first config runs no installer. */
  diskImage: z.boolean().optional(),
  network: ReportedNetwork.optional(),
  /** Only the SideroLink kernel arguments have an effect. A stopped, linked machine takes new ones for its next boot. */
  kernelArgs: z.array(z.string()).readonly().optional(),
});
export type PutMachineBody = Readonly<z.infer<typeof PutMachineBody>>;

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
