/** Seals disk encryption keys. Each link has its own key, so a disk opens only in its machine, and never after removal. */
import { openBox, sealBox } from '../../platform/sealed-box';
import type { LinkKeys } from './link-keys';
import { linkRefused } from './link-refusals';
import type { Peer } from './link.repository';

export function sealDiskKey(keys: LinkKeys, { id, machineId }: Peer, passphrase: Uint8Array): Buffer {
  return sealBox(keys.diskKey(id), passphrase, Buffer.from(machineId));
}

export function unsealDiskKey(keys: LinkKeys, { id, machineId, removal }: Peer, sealed: Uint8Array): Buffer {
  if (removal !== null) {
    throw linkRefused('the machine was removed');
  }
  try {
    return openBox(keys.diskKey(id), sealed, Buffer.from(machineId));
  } catch {
    throw linkRefused('this key was not sealed for this machine');
  }
}
