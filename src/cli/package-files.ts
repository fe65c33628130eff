/** All that the CLI reads from its package. tools/bundle-cli.mjs replaces this module in the single file. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type * as embedded from '../embedded/start';

const ROOT = path.resolve(__dirname, '../..');

/** The script that runs this CLI, for kubeconfigs and shell completion. */
export const COMMAND_PATH = path.join(ROOT, 'bin/quorate.mjs');

export const clientVersion = (): string =>
  (JSON.parse(readFileSync(path.join(ROOT, 'package.json'), 'utf8')) as { version: string }).version;

/** The starter templates, by name. */
export function readStarters(): Record<string, string> {
  const dir = path.join(ROOT, 'templates');
  return Object.fromEntries(
    readdirSync(dir)
      .filter((file) => file.endsWith('.yaml'))
      .map((file) => [path.basename(file, '.yaml'), readFileSync(path.join(dir, file), 'utf8')]),
  );
}

/** Undefined in the single file, which has no server. */
export const loadEmbedded = (): typeof embedded | undefined =>
  require('../embedded/start') as typeof embedded;
