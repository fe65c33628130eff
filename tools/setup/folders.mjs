import fs from 'node:fs';
import path from 'node:path';

/** @type {(file: string) => void} */
export const remove = (file) => fs.rmSync(file, { recursive: true, force: true });

/**
 * @param {string} place a folder or a file, which need not exist
 * @returns {string[]} the paths of all files there
 */
export function filesAt(place) {
  if (!fs.existsSync(place)) return [];
  if (fs.statSync(place).isFile()) return [place];
  return fs
    .readdirSync(place, { withFileTypes: true, recursive: true })
    .filter((entry) => entry.isFile())
    .map((entry) => path.join(entry.parentPath, entry.name));
}

/**
 * Moves the content of `next` to `target`, from which programs may be running. An unchanged file is not touched, and a
 * changed one is replaced in one step, so none is ever missing or incomplete. Obsolete files are removed last.
 * @param {string} next
 * @param {string} target
 * @param {(file: string) => boolean} [keeps] whether a path in `target` stays although `next` does not have it
 */
export function publish(next, target, keeps = () => false) {
  for (const obsolete of merge(next, target)) {
    if (!keeps(path.relative(target, obsolete))) remove(obsolete);
  }
  remove(next);
}

/**
 * @param {string} next
 * @param {string} target
 * @returns {string[]} the paths that only `target` has
 */
function merge(next, target) {
  const from = fs.lstatSync(next);
  const to = fs.lstatSync(target, { throwIfNoEntry: false });
  if (from.isDirectory() && fs.existsSync(`${target}/`)) {
    const names = fs.readdirSync(next);
    const obsolete = fs.readdirSync(target).filter((name) => !names.includes(name));
    return [
      ...obsolete.map((name) => path.join(target, name)),
      ...names.flatMap((name) => merge(path.join(next, name), path.join(target, name))),
    ];
  }
  if (from.isFile() && from.mode === to?.mode && fs.readFileSync(next).equals(fs.readFileSync(target))) {
    return [];
  }
  if (from.isDirectory() || to?.isDirectory()) remove(target);
  fs.renameSync(next, target);
  return [];
}
