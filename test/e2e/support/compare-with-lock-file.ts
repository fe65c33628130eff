/** Compares the packages that npm installed with those of the lock file. Each is named as NAME@VERSION. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

interface LockedPackage {
  readonly version: string;
  readonly dev?: boolean;
  /** Both a tool's dependency and an optional one of the product, so an installation may lack it. */
  readonly devOptional?: boolean;
  readonly os?: readonly string[];
  readonly cpu?: readonly string[];
}

interface Differences {
  readonly notLocked: string[];
  readonly notInstalled: string[];
}

const LOCK_FILE = path.resolve(__dirname, '../../../package-lock.json');

const nameAt = (location: string): string => location.replace(/.*node_modules\//, '');

export function compareWithLockFile(project: string, platform: string, arch: string): Differences {
  const locked = runtimePackages();
  const required = locked
    .filter(({ devOptional }) => devOptional !== true)
    .filter(({ os = [platform], cpu = [arch] }) => os.includes(platform) && cpu.includes(arch));
  const installed = packagesBelow(project)
    .filter((directory) => nameAt(directory) !== 'quorate')
    .map((directory) => `${nameAt(directory)}@${versionAt(directory)}`);
  return {
    notLocked: installed.filter((id) => !locked.some((one) => one.id === id)),
    notInstalled: required.map(({ id }) => id).filter((id) => !installed.includes(id)),
  };
}

function runtimePackages(): (LockedPackage & { readonly id: string })[] {
  const packages: Record<string, LockedPackage> = JSON.parse(readFileSync(LOCK_FILE, 'utf8')).packages;
  return Object.entries(packages)
    .filter(([location, { dev }]) => location !== '' && dev !== true)
    .map(([location, one]) => ({ ...one, id: `${nameAt(location)}@${one.version}` }));
}

const versionAt = (directory: string): string =>
  JSON.parse(readFileSync(path.join(directory, 'package.json'), 'utf8')).version;

function packagesBelow(directory: string): string[] {
  return entriesOf(path.join(directory, 'node_modules'))
    .flatMap((entry) => (path.basename(entry).startsWith('@') ? entriesOf(entry) : [entry]))
    .flatMap((entry) => [entry, ...packagesBelow(entry)]);
}

function entriesOf(directory: string): string[] {
  const names = existsSync(directory) ? readdirSync(directory) : [];
  return names.filter((name) => !name.startsWith('.')).map((name) => path.join(directory, name));
}
