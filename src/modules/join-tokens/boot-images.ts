import type { Schematic } from '../../domain/schematic/schematic';

export interface BootImage {
  /** A file name, such as `metal-amd64.iso`. */
  readonly name: string;
  readonly url: string;
}

export abstract class BootImages {
  /** Download links at the Image Factory. Throws IMAGE_FACTORY_UNAVAILABLE. */
  abstract list(schematic: Schematic, talosVersion: string): Promise<BootImage[]>;
}
