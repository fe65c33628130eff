/** Writes a small ISO 9660 image with files in its root directory only (ECMA-119). */

const SECTOR = 2048;
const PRIMARY = 16;
const TERMINATOR = 17;
const LITTLE_PATH_TABLE = 18;
const BIG_PATH_TABLE = 19;
const ROOT = 20;
const PATH_TABLE_BYTES = 10;
/** Drives read ahead, and fail near the end of an image without padding. */
const PADDING_SECTORS = 150;

/** Linux shows the names in lower case. There must be few enough files for their records to fit one sector. */
export function writeIso(label: string, files: Readonly<Record<string, string>>): Buffer {
  let next = ROOT + 1;
  const entries = Object.entries(files)
    .sort(([a], [b]) => a.localeCompare(b, 'en'))
    .map(([name, text]) => {
      const entry = { name: `${name.toUpperCase()}.;1`, content: Buffer.from(text), sector: next };
      next += Math.ceil(entry.content.length / SECTOR);
      return entry;
    });
  const sectors = next + PADDING_SECTORS;
  const image = Buffer.alloc(sectors * SECTOR);
  const at = (sector: number): Buffer => image.subarray(sector * SECTOR);
  writePrimary(at(PRIMARY), label, sectors);
  at(TERMINATOR).write('\xffCD001\x01', 'latin1');
  at(LITTLE_PATH_TABLE).set([1, 0, ROOT, 0, 0, 0, 1, 0]);
  at(BIG_PATH_TABLE).set([1, 0, 0, 0, 0, ROOT, 0, 1]);
  const records = entries.map(({ name, sector, content }) => record(name, sector, content.length));
  Buffer.concat([rootRecord('\0'), rootRecord('\x01'), ...records]).copy(at(ROOT));
  entries.forEach(({ content, sector }) => content.copy(at(sector)));
  return image;
}

function writePrimary(sector: Buffer, label: string, sectors: number): void {
  sector.write('\x01CD001\x01', 'latin1');
  sector.fill(' ', 8, 72).write(label, 40);
  writeBothOrders(sector, 80, 4, sectors);
  writeBothOrders(sector, 120, 2, 1); // volumes in the set
  writeBothOrders(sector, 124, 2, 1); // this volume's number
  writeBothOrders(sector, 128, 2, SECTOR);
  writeBothOrders(sector, 132, 4, PATH_TABLE_BYTES);
  sector.writeUInt32LE(LITTLE_PATH_TABLE, 140);
  sector.writeUInt32BE(BIG_PATH_TABLE, 148);
  rootRecord('\0').copy(sector, 156);
  sector.fill(' ', 190, 813); // publisher and other names
  [813, 830, 847, 864].forEach((date) => sector.fill('0', date, date + 16));
  sector[881] = 1; // version of the file structure
}

const rootRecord = (name: string): Buffer => record(name, ROOT, SECTOR, 2);

function record(name: string, sector: number, bytes: number, flags = 0): Buffer {
  const entry = Buffer.alloc(2 * Math.ceil((33 + name.length) / 2));
  entry[0] = entry.length;
  writeBothOrders(entry, 2, 4, sector);
  writeBothOrders(entry, 10, 4, bytes);
  entry.set([70, 1, 1], 18); // 1 January 1970
  entry[25] = flags;
  writeBothOrders(entry, 28, 2, 1);
  entry[32] = name.length;
  entry.write(name, 33, 'latin1');
  return entry;
}

function writeBothOrders(buffer: Buffer, offset: number, bytes: number, value: number): void {
  buffer.writeUIntLE(value, offset, bytes);
  buffer.writeUIntBE(value, offset + bytes, bytes);
}
