/** What a machine reports about itself in maintenance mode. */
export interface MachineHardware {
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly disks: readonly { readonly path: string; readonly sizeBytes: number; readonly model: string }[];
}
