/** Where Talos gets its installer for a version; machines install and upgrade themselves from it. */
import { talosContract } from '../talos-contract';

/** First minor of Talos 1.x whose installer carries the platform in its name; the platform is fixed at every upgrade. */
const NAMES_PLATFORM = 10;

export const PUBLIC_IMAGE_FACTORY = 'factory.talos.dev';

export interface Installer {
  readonly schematicId: string;
  /** Without the `v` prefix. */
  readonly talosVersion: string;
  /** host[:port] of an Image Factory other than the public one. */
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
