/** Chooses the installer image for a Talos upgrade. */
import { DomainError } from '../../shared/errors';
import type { MachineConfigInput } from '../machine-config-input';
import { installerImage } from './installer-image';
import { installerOf } from './render-machine-config';

const registryOf = (image: string): string | undefined => image.split('/')[0];

/**
 * If the template has a schematic, the installer comes from the Image Factory. Otherwise a patch may name any image.
 * @throws DomainError `INSTALLER_FAILED` if the machine's firmware might refuse the result.
 */
export function upgradeInstaller(input: MachineConfigInput, schematicId: string | undefined): string {
  const configured = installerOf(input);
  if (schematicId === undefined) {
    return configured;
  }
  const image = installerImage({ ...input, schematicId });
  if (input.secureBoot === true && registryOf(configured) !== registryOf(image)) {
    throw new DomainError(
      'refused',
      'INSTALLER_FAILED',
      "its Secure Boot keys may not match the Image Factory's. Remove either the patch of machine.install.image, or systemExtensions, kernelArgs and diskEncryption",
    );
  }
  return image;
}
