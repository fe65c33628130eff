import { printSchematic, type Schematic } from '../../domain/schematic/schematic';
import { BootImages, type BootImage } from '../../modules/join-tokens/boot-images';
import { HttpSchematics } from './http-schematics';

const NAMES = ['amd64', 'arm64'].flatMap((arch) => [
  `metal-${arch}.iso`,
  `metal-${arch}.raw.zst`,
  `nocloud-${arch}.raw.xz`,
]);

export class HttpBootImages extends BootImages {
  constructor(private readonly url: string | undefined) {
    super();
  }

  async list(schematic: Schematic, talosVersion: string): Promise<BootImage[]> {
    const { url } = this;
    const id = await new HttpSchematics(url === undefined ? undefined : { url }).register(
      printSchematic(schematic),
    );
    const base = `${url?.replace(/\/$/, '') ?? ''}/image/${id}/v${talosVersion}`;
    return NAMES.map((name) => ({ name, url: `${base}/${name}` }));
  }
}
