import type { Schematic } from '../../domain/schematic/schematic';

export interface BootImage {
  /** A file name, such as `metal-amd64.iso`. */
  readonly name: string;
  readonly url: string;
}

export abstract class BootImages {
  /** Lists Image Factory download links. Throws IMAGE_FACTORY_UNAVAILABLE. */
  abstract list(schematic: Schematic, talosVersion: string): Promise<BootImage[]>;
}
