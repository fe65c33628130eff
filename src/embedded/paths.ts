import { existsSync } from 'node:fs';
import path from 'node:path';

/** The root of the checkout or the installed package. */
export const PACKAGE_ROOT = path.resolve(__dirname, '../..');

export const IS_CHECKOUT = existsSync(path.join(PACKAGE_ROOT, 'src'));

export const distFile = (name: string): string => path.join(PACKAGE_ROOT, 'dist', name);

/** QUORATE_DATA_DIR, or .data in `parent`. */
export const dataDirectory = (parent: string): string =>
  path.resolve(process.env.QUORATE_DATA_DIR || path.join(parent, '.data'));

/** Prefers the working directory's installation. A checkout falls back to that of its `npm start`. */
export function findDataDirectory(): string {
  const local = dataDirectory(process.cwd());
  return IS_CHECKOUT && !existsSync(path.join(local, 'secrets.json')) ? dataDirectory(PACKAGE_ROOT) : local;
}
