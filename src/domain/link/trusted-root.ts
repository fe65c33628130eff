/** Gives Talos the private root CA of the installation's HTTPS endpoints. */
import type { WeightedPatch } from '../machine-config/machine-config-input';
import { MANAGED_PATCH_WEIGHT } from '../patch/managed-patches';

export const trustedRootDocument = (rootCert: string): string => `apiVersion: v1alpha1
kind: TrustedRootsConfig
name: quorate
certificates: ${JSON.stringify(`${rootCert}\n`)}
`;

export const trustedRootPatch = (rootCert: string): WeightedPatch => ({
  name: 'trusted-root',
  content: trustedRootDocument(rootCert),
  weight: MANAGED_PATCH_WEIGHT,
  origin: 'managed',
});

export const INLINE_CONFIG_ARGUMENT = 'talos.config.inline';

/** Talos reads this argument whenever it has no config on its disk, so the root is known again after a reset. */
export const trustedRootArgument = (rootCert: string): string =>
  `${INLINE_CONFIG_ARGUMENT}=${storedFrame(Buffer.from(trustedRootDocument(rootCert))).toString('base64')}`;

/** The magic number of Zstandard (RFC 8878), no optional fields, and a window of 128 KiB. */
export const FRAME_HEADER = Buffer.from('28b52ffd0038', 'hex');
export const BLOCK_HEADER_BYTES = 3;

/**
 * Talos expects Zstandard. The frame is not compressed, because the argument is part of each image's ID: a compressor
 * whose output changed with its version would upgrade, and so reboot, every linked machine.
 */
function storedFrame(content: Buffer): Buffer {
  const block = Buffer.alloc(BLOCK_HEADER_BYTES);
  const IS_LAST = 1;
  block.writeUIntLE((content.length << 3) | IS_LAST, 0, BLOCK_HEADER_BYTES);
  return Buffer.concat([FRAME_HEADER, block, content]);
}
