// npm run dev: `npm start`, which also compiles each saved file in src and restarts the processes that run it.
import fs from 'node:fs';
import path from 'node:path';
import { load } from './load.mjs';
import { compile, isCompiled } from './setup/compile.mjs';

const root = path.resolve(import.meta.dirname, '..');
const SETTLE_MS = 200;

/** The supervised processes that run a top-level folder, by the start of their names. The server runs all others. */
const RUN_BY = { simulator: ['simulator'], agent: ['agent-'], cli: [], embedded: [] };
const processesOf = (file) => RUN_BY[file.split(path.sep)[0]] ?? ['server'];

/** The supervisor starts a killed child again after a second, without backoff. */
function restart(prefixes) {
  const pidFile = path.join(load('embedded/paths.js').dataDirectory(root), 'pids.json');
  for (const [name, pid] of Object.entries(JSON.parse(fs.readFileSync(pidFile, 'utf8')))) {
    if (prefixes.some((prefix) => name.startsWith(prefix))) process.kill(pid, 'SIGKILL');
  }
}

async function rebuild(files) {
  // dist no longer matches the stamp, even if the edit is undone later.
  fs.rmSync(path.join(root, 'node_modules', '.setup', 'build'), { force: true });
  try {
    await Promise.all(files.map((file) => compile(root, file, 'dist')));
    console.error(`dev: compiled ${files.join(', ')}`);
    restart(files.flatMap(processesOf));
  } catch (error) {
    console.error(`dev: ${error.message.split('Caused by:')[0].trimEnd()}`);
  }
}

await load('embedded/start.js').start(root);

const changed = new Set();
let timer;
// One watcher for each folder: a recursive one loses files that an editor saves by renaming.
const source = path.join(root, 'src');
const folders = fs
  .readdirSync(source, { recursive: true, withFileTypes: true })
  .filter((entry) => entry.isDirectory());
for (const folder of [source, ...folders.map((entry) => path.join(entry.parentPath, entry.name))]) {
  fs.watch(folder, (_event, name) => {
    if (!isCompiled(name ?? '')) return;
    changed.add(path.relative(source, path.join(folder, name)));
    clearTimeout(timer);
    timer = setTimeout(() => {
      const files = [...changed].filter((file) => fs.existsSync(path.join(source, file)));
      changed.clear();
      if (files.length > 0) void rebuild(files);
    }, SETTLE_MS);
  });
}
console.error('dev: watching src');
