/**
 * Recognizes a boot that only the machine's image or config holds up. Talos stays in the stage `booting` until every
 * service has started, also while the kubelet runs pods, and reboots after 70 minutes.
 */
import type { MachineFacts } from './machine-facts';

export const isExtensionService = (id: string): boolean => id.startsWith('ext-');

/** Talos names the volume of a document after its kind, and that of `machine.disks` after its device. */
export const isUserVolume = (id: string): boolean => /^(?:[ursex]-|\/)/.test(id);

/** Whether the kubelet is healthy, and extension services are all that the boot waits for. */
export function waitsForExtension({ stage, services, waitingServices = [] }: MachineFacts): boolean {
  return (
    stage === 'booting' &&
    services?.['kubelet']?.healthy === true &&
    waitingServices.length > 0 &&
    waitingServices.every(({ id }) => isExtensionService(id))
  );
}

/** Unlike the volume of a document, a partition of `machine.disks` is mounted before the services start. */
export const waitsForUserDisk = ({ stage, failedVolumes = [] }: MachineFacts): boolean =>
  stage === 'booting' && failedVolumes.some(({ id }) => id.startsWith('/'));
