/**
 * The command with which a kubeconfig starts this CLI. It must outlast an upgrade of Node, which moves Node and often the
 * CLI too, and it must work in desktop programs that have no useful PATH.
 */
import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { shellQuote } from '../../../platform/plumbing/shell-quote';

export interface Installed {
  /** Node's own file, with links resolved. */
  readonly node: string;
  readonly script: string;
  readonly searchPath: string;
}

/** Package and version managers keep each Node in a folder that is named after its version. */
const VERSION_FOLDER = /^(.*\/)v?\d[\w.]*(?=\/)/;

/** A link on PATH, such as Homebrew's or Nix's, follows upgrades. */
const linksTo = ({ node, searchPath }: Installed): string[] =>
  searchPath
    .split(path.delimiter)
    .map((dir) => path.join(dir, path.basename(node)))
    .filter(
      (file) => path.isAbsolute(file) && file !== node && existsSync(file) && realpathSync(file) === node,
    );

/** A shell pattern for the same file in the folder of any version. There is none if the file is outside Node's folder. */
function inAnyVersion(file: string, node: string): string[] {
  const [folder, parent = ''] = VERSION_FOLDER.exec(node) ?? [];
  return folder !== undefined && file.startsWith(`${folder}/`)
    ? [`${shellQuote(parent)}*${shellQuote(file.slice(folder.length))}`]
    : [];
}

const lastThatExists = (variable: string, words: readonly string[]): string =>
  `${variable}=; for f in ${words.join(' ')}; do [ -f "$f" ] && ${variable}=$f; done`;

/** The program and its first arguments. */
export function pluginCommand(installed: Installed): readonly [string, ...string[]] {
  const { node, script } = installed;
  const links = linksTo(installed);
  if (process.platform === 'win32') {
    return [links[0] ?? node, script];
  }
  const nodes = [...inAnyVersion(node, node), '"$(command -v node)"', ...[...links, node].map(shellQuote)];
  const remedy = 'has moved, so run quorate cluster kubeconfig again';
  const program = [
    lastThatExists('node', nodes),
    lastThatExists('cli', [...inAnyVersion(script, node), shellQuote(script)]),
    `exec "\${node:?${remedy}}" "\${cli:?${remedy}}" "$@"`,
  ];
  return ['/bin/sh', '-c', program.join('; '), 'quorate'];
}
