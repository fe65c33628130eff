/** The disk space that guests were promised. A thin storage reports as free what they have not written yet. */
import type { Census } from './census';
import type { Storage } from './read-host';
import { volumesOf } from './volumes';

/** The summed sizes of all guests' volumes on a host's storage, including kept disks. A shared one holds those of all hosts. */
export const promisedOn = ({ storage, shared }: Storage, host: string, { guests, configs }: Census): number =>
  guests
    .filter(({ node }) => shared === 1 || node === host)
    .flatMap(({ vmid }) => configs.get(vmid) ?? [])
    .flatMap(volumesOf)
    .filter((volume) => volume.storage === storage)
    .reduce((sum, { bytes }) => sum + bytes, 0);
