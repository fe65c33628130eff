/** What a machine's image decides: its platform, its schematic, and whether the hardware can boot it. */
import { overlayOf } from '../../image-factory/image-factory';
import type { Machine } from '../machine-environment';

type Booted = Pick<Machine, 'record' | 'world' | 'schematicId'>;

/** The platform is on the image's kernel command line. An installer whose name has none is for `metal`. */
export function platformOf({ record }: Booted): string {
  const { installedImage, platform = 'metal' } = record;
  return installedImage === undefined
    ? platform
    : (/([a-z-]+)-installer\b/.exec(installedImage)?.[1] ?? 'metal');
}

/** The schematic as YAML, which every Image Factory image carries. */
export function schematicTextOf({ record, world, schematicId }: Booted): string | undefined {
  return (
    (schematicId === record.schematicId ? record.schematic : undefined) ??
    world.imageFactory.textOf(schematicId)
  );
}

/** The installer checks neither the firmware nor the board, and overwrites the boot loader that worked. */
export function whyUnbootable(machine: Booted): string | undefined {
  const { installedImage, secureBoot, schematic } = machine.record;
  if (installedImage === undefined) {
    return undefined;
  }
  if (secureBoot === true && !installedImage.includes('installer-secureboot')) {
    return 'the firmware refuses the unsigned boot loader';
  }
  const board = overlayOf(schematic);
  return board !== undefined && overlayOf(schematicTextOf(machine)) !== board
    ? `the image lacks the overlay of the board ${board}`
    : undefined;
}
