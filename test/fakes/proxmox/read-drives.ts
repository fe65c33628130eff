/** What a VM finds in its drives when it boots. */
import type { Iso } from './cluster';
import { TALOS_IMAGE } from './cluster-routes';

const SECTOR = 2048;

export interface BootedTalos {
  readonly schematicId: string;
  readonly talosVersion: string;
  readonly platform: string;
  /** The files of the volume `cidata`. Only the nocloud platform reads them. */
  readonly files: Readonly<Record<string, string>>;
}

/** Undefined if no drive has a Talos image. */
export function readDrives(drives: readonly Iso[]): BootedTalos | undefined {
  const [, schematicId, talosVersion = '', platform = ''] =
    drives.map(({ url = '' }) => TALOS_IMAGE.exec(url)).find(Boolean) ?? [];
  const cidata = drives.find(({ content }) => labelOf(content) === 'CIDATA')?.content;
  const files = platform === 'nocloud' && cidata !== undefined ? filesOf(cidata) : {};
  return schematicId === undefined ? undefined : { schematicId, talosVersion, platform, files };
}

const labelOf = (iso: Buffer | undefined): string | undefined =>
  iso?.toString('latin1', 16 * SECTOR + 1, 16 * SECTOR + 6) === 'CD001'
    ? iso.toString('latin1', 16 * SECTOR + 40, 16 * SECTOR + 72).trim()
    : undefined;

/** The files of the root directory, with the names that Linux gives them. */
function filesOf(iso: Buffer): Record<string, string> {
  const files: Record<string, string> = {};
  for (
    let at = iso.readUInt32LE(16 * SECTOR + 158) * SECTOR;
    iso.readUInt8(at) > 0;
    at += iso.readUInt8(at)
  ) {
    const name = iso.toString('latin1', at + 33, at + 33 + iso.readUInt8(at + 32));
    const start = iso.readUInt32LE(at + 2) * SECTOR;
    if (iso.readUInt8(at + 25) === 0) {
      files[name.replace(/\.?;1$/, '').toLowerCase()] = iso.toString(
        'utf8',
        start,
        start + iso.readUInt32LE(at + 10),
      );
    }
  }
  return files;
}
