// npm run replay -- FILE: runs this checkout's planner on the snapshot of a support bundle. It needs no server.
// Exits with 0 if the plan is the recorded one, 1 if it differs, and 2 if the file has no snapshot.
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { load } from './load.mjs';

/** @param {string} message @returns {never} */
function refuse(message) {
  console.error(message);
  process.exit(2);
}

/** @param {string} file */
function readBundle(file) {
  const { decodeText } = load('cli/template/decode-text.js');
  try {
    // npm runs scripts in the checkout's root, and INIT_CWD is where it was called.
    const bytes = readFileSync(path.resolve(process.env.INIT_CWD ?? '.', file));
    // Windows editors add a byte order mark, and PowerShell redirects output as UTF-16.
    return JSON.parse(decodeText(bytes, file));
  } catch (error) {
    return refuse(`Cannot read ${file}: ${error instanceof Error ? error.message : String(error)}`);
  }
}

const file = process.argv[2] ?? refuse('Usage: npm run replay -- FILE');
const bundle = readBundle(file);
const report =
  load('domain/support-bundles/replay-bundle.js').replayBundle(bundle) ??
  refuse(`${file} has no snapshot. Only a cluster's bundle from a support session has one.`);
console.log(report.text);
process.exitCode = report.isSame ? 0 : 1;
