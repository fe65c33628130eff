import { printSchematic, type Schematic } from '../../domain/schematic/schematic';
import { BootImages, type BootImage } from '../../modules/join-tokens/boot-images';
import type { ImageFactoryOptions } from './call-image-factory';
import { HttpSchematics } from './http-schematics';

const NAMES = ['amd64', 'arm64'].flatMap((arch) => [
  `metal-${arch}.iso`,
  `metal-${arch}.raw.zst`,
  `nocloud-${arch}.raw.xz`,
]);

export class HttpBootImages extends BootImages {
  constructor(private readonly options: ImageFactoryOptions | undefined) {
    super();
  }

  async list(schematic: Schematic, talosVersion: string): Promise<BootImage[]> {
    const id = await new HttpSchematics(this.options).register(printSchematic(schematic));
    const base = `${this.options?.url.replace(/\/$/, '') ?? ''}/image/${id}/v${talosVersion}`;
    return NAMES.map((name) => ({ name, url: `${base}/${name}` }));
  }
}
