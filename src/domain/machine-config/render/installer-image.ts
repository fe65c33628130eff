/** Builds the name of the Talos installer image for a version. */
import { talosContract } from '../talos-contract';

/** The first Talos 1.x minor version whose installer image name includes the platform. */
const NAMES_PLATFORM = 10;

export const PUBLIC_IMAGE_FACTORY = 'factory.talos.dev';

export interface Installer {
  readonly schematicId: string;
  readonly talosVersion: string;
  /** The Image Factory's host[:port]; absent for the public one. */
  readonly imageFactory?: string;
}

export function installerImage({
  schematicId,
  talosVersion,
  imageFactory = PUBLIC_IMAGE_FACTORY,
}: Installer): string {
  const repository = talosContract(talosVersion) >= NAMES_PLATFORM ? 'metal-installer' : 'installer';
  return `${imageFactory}/${repository}/${schematicId}:v${talosVersion}`;
}
