// Plain-text checks.
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';

/** Registry URLs would tie the lockfile to one registry; .npmrc omits them. */
export async function checkPackageLock(root) {
  const { packages } = JSON.parse(fs.readFileSync(path.join(root, 'package-lock.json'), 'utf8'));
  const placed = Object.entries(packages).filter(([, { resolved }]) => resolved);
  const unlocked = Object.entries(packages).filter(([name, { integrity }]) => name !== '' && !integrity);
  const lines = [
    ...placed.map(([name]) => `${name} has a registry URL; reinstall it with this repository's .npmrc`),
    ...unlocked.map(([name]) => `${name} has no integrity hash; reinstall it`),
  ];
  return { ok: lines.length === 0, output: lines.join('\n') };
}

/** Split into pieces, so that this file does not match itself. */
const WORDS = [
  [['FIX', 'ME'], 'fix it, or record it in docs/known-gaps.md'],
  [['XX', 'X\\b'], 'fix it, or record it in docs/known-gaps.md'],
  [['\\b(it|test|describe)\\.(on', 'ly|skip)\\b'], 'do not skip or focus tests', 'test/support/on-linux.ts'],
  [['\\bx(it|describe)\\('], 'do not skip or focus tests'],
  [
    ['(es|ox)lint-dis', 'able(?!-next-line [^\\n]+ -- )'],
    'disable one rule on one line, and say why after --',
  ],
  [['@ts-(ign', 'ore|nocheck)'], 'use @ts-expect-error with a reason'],
  [['(?<![\\w.])/(work|ro', 'ot)/'], 'remove the machine-specific path'],
  // The cases may lie beside a checkout; .ci/run looks there by itself.
  [['\\.\\./sha', 'red/(design|reference|hooks)\\b'], 'remove the machine-specific path'],
].map(([pieces, remedy, allowedIn]) => ({ pattern: new RegExp(pieces.join('')), remedy, allowedIn }));

const TEXT = /\.(ts|tsx|mjs|cjs|js|json|ya?ml|md|sql|prisma|proto|sh)$|^(Dockerfile|\.ci\/run)$/;

/** Lists the checkout's files that Git does not ignore. */
export function listFiles(root) {
  const listed = execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard'], {
    cwd: root,
    encoding: 'utf8',
  });
  return listed.split('\n').filter((file) => file !== '' && fs.existsSync(path.join(root, file)));
}

export async function checkWords(root) {
  const found = listFiles(root)
    .filter((file) => TEXT.test(file) && file !== 'package-lock.json')
    .flatMap((file) => findings(root, file));
  return { ok: found.length === 0, output: found.join('\n') };
}

function findings(root, file) {
  const lines = fs.readFileSync(path.join(root, file), 'utf8').split('\n');
  return lines.flatMap((line, index) =>
    WORDS.filter(({ pattern, allowedIn }) => file !== allowedIn && pattern.test(line)).map(
      ({ pattern, remedy }) => `${file}:${index + 1}: ${pattern.exec(line)[0]} - ${remedy}`,
    ),
  );
}
