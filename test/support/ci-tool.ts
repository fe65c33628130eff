import { createRequire } from 'node:module';
import path from 'node:path';

export const ROOT = path.resolve(__dirname, '../..');

/** Loads a file of tools/ci, whose types are checked by themselves. */
export const tool = (name: string) => createRequire(__filename)(path.join(ROOT, 'tools/ci', `${name}.cjs`));
