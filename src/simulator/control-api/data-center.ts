import type { ImageFactory } from '../image-factory/image-factory';
import type { KeptDisks } from '../machine/storage/kept-disks';
import type {
  SimulatorInfo,
  MachineView,
  PutMachineBody,
  PowerSwitch,
  RemovalTerms,
} from './control-api-types';
import type { SitePartition } from '../site-partition';
import type { Fault, ReleaseFault } from '../machine/faults';

export interface DataCenter {
  readonly imageFactory: ImageFactory;
  readonly keptDisks: KeptDisks;
  readonly partition: SitePartition | undefined;
  /** By Talos version, without `v`. */
  readonly brokenReleases: Map<string, ReleaseFault>;
  info(): SimulatorInfo;
  list(site?: string): MachineView[];
  find(ref: string): MachineView | undefined;
  put(ref: string, body: PutMachineBody): Promise<{ created: boolean; machine: MachineView }>;
  switchPower(ref: string, action: PowerSwitch): Promise<void>;
  remove(ref: string, terms: RemovalTerms): Promise<boolean>;
  setFault(ref: string | undefined, fault: Fault): Promise<boolean>;
  age(ref: string, ms: number): boolean;
}

export class UnsupportedMachineError extends Error {}
