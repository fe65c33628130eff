import { transformFile } from '@swc/core';
import fs from 'node:fs';
import path from 'node:path';

/** @type {(file: string) => boolean} */
export const isCompiled = (file) => /(?<!\.spec|\.d)\.ts$/.test(file);

/**
 * Compiles one file, with its source map.
 * @param {string} root
 * @param {string} file a path in src
 * @param {string} folder the output folder in `root`
 */
export async function compile(root, file, folder) {
  const source = path.join(root, 'src', file);
  const output = path.join(root, folder, file.replace(/\.ts$/, '.js'));
  const sourceFileName = path.relative(path.dirname(output), source);
  const { code, map = '' } = await transformFile(source, { cwd: root, sourceFileName });
  fs.mkdirSync(path.dirname(output), { recursive: true });
  fs.writeFileSync(output, `${code}\n//# sourceMappingURL=${path.basename(output)}.map`);
  fs.writeFileSync(`${output}.map`, map);
}
