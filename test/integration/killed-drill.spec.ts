/** A restore drill holds decrypted etcd data. Nothing of it may remain after its worker is killed. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import net from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { removeAbandonedDrills, withDrillDirectory } from '../../src/infrastructure/backup/drill-directory';
import { until } from '../support/simulated-cloud';

let root: string;
beforeEach(() => {
  root = mkdtempSync(path.join(os.tmpdir(), 'q-'));
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(root, { recursive: true, force: true });
});

const drills = () => readdirSync(root).filter((name) => name.startsWith('quorate-drill-'));

const WORKER = `
  require('./test/support/typescript.cjs').readTypeScript(() => {});
  const { EtcdRestoreDrill } = require('./src/infrastructure/backup/etcd-restore-drill');
  EtcdRestoreDrill.find().run([Buffer.from('secret')], new AbortController().signal);`;

test.each(['etcdutl', 'etcd'])('a worker killed while %s runs leaves no process or file', async (hanging) => {
  // The fake program holds a connection for as long as it lives.
  const server = net.createServer().listen(path.join(root, 'alive'));
  const hang = `exec "${process.execPath}" -e "net.connect('${root}/alive')"`;
  for (const name of ['etcdutl', 'etcd']) {
    const script = `#!/bin/sh\necho 3.99.0\ncase "$*" in *--data-dir*) ${name === hanging ? hang : ''};; esac\n`;
    writeFileSync(path.join(root, name), script, { mode: 0o755 });
  }
  const env = { PATH: `${root}:${process.env.PATH}`, TMPDIR: root };
  const worker = spawn(process.execPath, ['-e', WORKER], { env, stdio: 'inherit' });
  const [program] = (await once(server, 'connection')) as [net.Socket];
  try {
    expect(drills()).toHaveLength(1);
    worker.kill('SIGKILL');
    await until('the program has ended', async () => program.destroyed);
    await until('the directory is removed', async () => drills().length === 0);
  } finally {
    worker.kill('SIGKILL');
    program.destroy();
    server.close();
  }
});

test('directories left by a power loss are removed, and those of running drills stay', async () => {
  const [dead = '', old = '', starting = ''] = ['dead', 'old', 'new'].map(
    (name) => `${root}/quorate-drill-${name}`,
  );
  [dead, old, starting].forEach((dir) => mkdirSync(dir));
  const listenAndDie = `net.createServer().listen('owner', () => process.kill(process.pid, 'SIGKILL'))`;
  spawnSync(process.execPath, ['-e', listenAndDie], { cwd: dead });
  utimesSync(old, 0, 0);
  // The age of a directory is judged by the file system's clock, which can differ from this process's.
  jest.spyOn(Date, 'now').mockReturnValue(statSync(starting).mtimeMs);
  await withDrillDirectory(root, async (running) => {
    utimesSync(running, 0, 0);
    await removeAbandonedDrills(root);
    expect([dead, old, starting, running].map(existsSync)).toEqual([false, false, true, true]);
  });
  expect(drills()).toEqual(['quorate-drill-new']);
});
