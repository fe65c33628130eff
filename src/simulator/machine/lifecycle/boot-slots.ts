/** The two boot slots of a Talos disk. The installer knows only which one is the default, and not which one has booted. */
import type { Machine } from '../machine-environment';
import type { BootImage } from '../machine-record';

type Disk = Pick<Machine, 'record' | 'fault' | 'save' | 'log'>;

/** Overwrites the slot that is not the default, and makes it the default. The previous default becomes the fallback. */
export function installToOtherSlot(machine: Disk, image: BootImage): void {
  const { record } = machine;
  if (record.written !== undefined) {
    record.fallback = record.written;
    machine.log(`upgrade to ${image.version}: the installer overwrote the running Talos`);
  }
  record.written = image;
  machine.save();
}

/** Talos's Rollback only flips the default slot, so a second call flips it back. False if the other slot is empty. */
export function flipDefaultSlot(machine: Disk): boolean {
  const { record } = machine;
  const { written, fallback, previous } = record;
  if (written === undefined && previous === undefined) {
    return false;
  }
  if (written === undefined) {
    Object.assign(record, { written: previous });
  } else if (fallback === undefined) {
    record.previous = written;
    delete record.written;
  } else {
    Object.assign(record, { written: fallback, fallback: written });
  }
  machine.save();
  return true;
}

/** At power-on, boots the default slot, or the other one if that fails. */
export function bootDefaultSlot(machine: Disk): void {
  const { record } = machine;
  const { written, fallback } = record;
  if (written === undefined) {
    return;
  }
  const fails = machine.fault.kind === 'roll-back';
  if (fails) {
    machine.log(`upgrade to ${written.version}: the new image failed to boot (injected fault)`);
  }
  const booted = fails ? fallback : written;
  record.previous = fails ? written : (fallback ?? runningImageOf(record));
  if (booted !== undefined) {
    record.installedVersion = booted.version;
    record.installedSchematic = booted.schematic;
    record.installedImage = booted.image;
  }
  delete record.written;
  delete record.fallback;
  machine.save();
}

const runningImageOf = (record: Disk['record']): BootImage => ({
  version: record.installedVersion ?? record.talosVersion,
  schematic: record.installedSchematic ?? record.schematicId,
  image: record.installedImage,
});
