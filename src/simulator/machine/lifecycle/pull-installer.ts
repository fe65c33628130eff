/** Pulls an installer. A factory image needs a registered schematic. */
import { EMPTY_SCHEMATIC, schematicOfImage } from '../../image-factory/image-factory';
import type { MachineEnvironment } from '../machine-environment';
import { TalosError } from '../api/talos-error';
import { status } from '@grpc/grpc-js';

/** Returns the image's schematic, or '' if it is not from an Image Factory. */
export function pullInstaller({ imageFactory }: MachineEnvironment, image: string | undefined): string {
  const schematic = schematicOfImage(image) ?? '';
  const isPublic = schematic === EMPTY_SCHEMATIC && image?.startsWith('factory.talos.dev/') === true;
  if (schematic !== '' && !isPublic && imageFactory.extensionsOf(schematic) === undefined) {
    throw new TalosError(status.NOT_FOUND, `error pulling ${image}: schematic not found`);
  }
  return schematic;
}
