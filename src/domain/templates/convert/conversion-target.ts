/** What the tenant has, to which a conversion adapts a template. */
import type { MachineSource } from '../../clusters/cluster-spec';
import type { MachineShape } from '../../sizes/size-tiers';

export interface TargetClass {
  readonly name: string;
  /** `offered` and `provider` classes create machines; a `selector` class picks among those that exist. */
  readonly kind: 'offered' | 'provider' | 'selector';
  /** The size of the machines that it creates. */
  readonly shape?: MachineShape | undefined;
}

export interface MachineChoices {
  /** The class to use, by the template's name of a class, a worker set or a machine. */
  readonly classes?: Readonly<Record<string, string>> | undefined;
  /** The class for all other machines that the tenant does not have. */
  readonly defaultClass?: string | undefined;
  /** Replaces only what `classes` and `defaultClass` name. */
  readonly keepMachines?: boolean | undefined;
}

export interface ConversionTarget extends MachineChoices {
  readonly available: readonly TargetClass[];
  /** The class that a new cluster's workers get unless the user chooses one. */
  readonly usualClass?: string | undefined;
  /** The template's machines that have registered. */
  readonly machineIds: readonly string[];
  /** The Talos releases that a new cluster may use, newest first. */
  readonly talosReleases: readonly string[];
  /** The cluster, if it exists. Converting the same file again must not change it. */
  readonly existing?:
    | {
        readonly talosVersion: string;
        readonly workers: readonly { readonly name: string; readonly source: MachineSource }[];
      }
    | undefined;
}
