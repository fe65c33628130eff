import fs from 'node:fs';
import path from 'node:path';

/** Writes a generated page of docs/reference. With --check, it only exits with 1 if the page is out of date. */
export function writeReference(name, text) {
  const target = path.resolve(import.meta.dirname, '../docs/reference', name);
  if (!process.argv.includes('--check')) {
    fs.writeFileSync(target, text);
  } else if (!fs.existsSync(target) || fs.readFileSync(target, 'utf8') !== text) {
    process.stderr.write(`docs/reference/${name} is out of date: run npm run generate\n`);
    process.exit(1);
  }
}
