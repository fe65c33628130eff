/**
 * What the image of a machine holds besides Talos: system extensions and arguments of the kernel. An Image Factory makes
 * the image, and names it by a hash of the text that is printed here.
 */
import { stringify } from 'yaml';
import { isManaged, type ClusterSpec, type MachineSetSpec, type MachineSpec } from '../cluster/cluster-spec';

export interface Schematic {
  /** Sorted; as a factory lists them, `siderolabs/iscsi-tools`. */
  readonly extensions: readonly string[];
  /** In the order in which the kernel reads them. */
  readonly kernelArgs: readonly string[];
}

/** Extensions and kernel arguments that the template asks for, and that the Image Factory was not shown yet. */
export interface UnregisteredSchematic {
  readonly key: string;
  /** What the factory is shown. */
  readonly text: string;
  /** No machine is waiting to install it, so the cluster does not wait for a failing factory. */
  readonly optional?: true;
  /** The last attempt, when it failed. */
  readonly failure?: { readonly at: Date; readonly message: string };
}

/** Id of the schematic without extensions and arguments, at every factory. */
export const PLAIN_SCHEMATIC = '376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba';

type Overrides = Pick<ClusterSpec, 'systemExtensions' | 'kernelArgs'>;

export function wantedSchematic(
  spec: ClusterSpec,
  setName: string,
  machineId?: string,
): Schematic | undefined {
  const set = [spec.controlPlane, ...spec.workers].find(({ name }) => name === setName);
  const machine = spec.machines.find((one) => one.machineId === machineId);
  return set && combineSchematic(spec, set, machine);
}

/**
 * Machine before set before cluster; each replaces the one above it. Undefined: the template says nothing, and a machine
 * keeps the image that it came with. The control plane of a managed cluster runs on images of the platform.
 */
export function combineSchematic(
  spec: ClusterSpec,
  set: MachineSetSpec,
  machine?: MachineSpec,
): Schematic | undefined {
  if (set.role === 'control-plane' && isManaged(spec)) {
    return undefined;
  }
  const levels: Overrides[] = [...(machine === undefined ? [] : [machine]), set, spec];
  const extensions = levels.map(({ systemExtensions }) => systemExtensions).find((e) => e !== undefined);
  const kernelArgs = levels.map((level) => level.kernelArgs).find((args) => args !== undefined);
  return extensions === undefined && kernelArgs === undefined
    ? undefined
    : { extensions: [...new Set(extensions)].sort(), kernelArgs: kernelArgs ?? [] };
}

export const isPlain = ({ extensions, kernelArgs }: Schematic): boolean =>
  extensions.length + kernelArgs.length === 0;

/** As a factory writes it down before it hashes it: what is empty is left out, four blanks a level. */
export function printSchematic({ extensions, kernelArgs }: Schematic): string {
  const customization = {
    ...(kernelArgs.length > 0 && { extraKernelArgs: kernelArgs }),
    ...(extensions.length > 0 && { systemExtensions: { officialExtensions: extensions } }),
  };
  return stringify({ customization }, { indent: 4, lineWidth: 0, singleQuote: true });
}
