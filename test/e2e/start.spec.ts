/** Tests the one-line errors of `npm start` when it cannot start, and what it leaves untouched. Uses real processes. */
import { spawn } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { freeBasePort } from '../support/free-port';

const root = path.resolve(__dirname, '../..');

interface Ended {
  readonly code: number | null;
  readonly said: string;
}

function start(env: NodeJS.ProcessEnv): Promise<Ended> {
  const child = spawn(process.execPath, [path.join(root, 'tools/start.mjs')], {
    cwd: root,
    env: { ...process.env, SIMULATOR_KUBERNETES: 'simulated', ...env },
  });
  let said = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk: Buffer) => (said += chunk.toString()));
  }
  return new Promise((resolve) => child.once('exit', (code) => resolve({ code, said })));
}

/** Sends SIGINT twice, as Ctrl-C does under npm, which forwards the signal that the terminal already sent. */
function interruptTwice(env: NodeJS.ProcessEnv, when: string): Promise<Ended> {
  const child = spawn(process.execPath, [path.join(root, 'tools/start.mjs')], {
    cwd: root,
    env: { ...process.env, SIMULATOR_KUBERNETES: 'simulated', ...env },
  });
  let said = '';
  child.stderr.on('data', (chunk: Buffer) => {
    const before = said.includes(when);
    said += chunk.toString();
    if (!before && said.includes(when)) {
      child.kill('SIGINT');
      setTimeout(() => child.kill('SIGINT'), 20);
    }
  });
  return new Promise((resolve) => child.once('exit', (code) => resolve({ code, said })));
}

function listen(port = 0): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once('error', reject);
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}

/** Starts an idle process with the supervisor's name, which looks like a running installation. */
async function standIn(dir: string): Promise<{ pid: number; end: () => Promise<void> }> {
  const script = path.join(dir, 'start.mjs');
  writeFileSync(script, "setInterval(() => {}, 1000); console.log('up');");
  const child = spawn(process.execPath, [script]);
  await new Promise((resolve) => child.stdout.once('data', resolve));
  const gone = new Promise((resolve) => child.once('exit', resolve));
  return {
    pid: child.pid ?? 0,
    end: async () => {
      child.kill();
      await gone;
    },
  };
}

describe('a failing start', () => {
  let dir: string;
  beforeEach(() => {
    dir = mkdtempSync(path.join(tmpdir(), 'quorate-start-'));
  });
  afterEach(() => rmSync(dir, { recursive: true, force: true }));

  it('names the port that is in use and the variable that changes it', async () => {
    const taken = await listen();
    const { port } = taken.address() as AddressInfo;
    const ended = await start({ QUORATE_DATA_DIR: dir, QUORATE_PORT: String(port) });
    taken.close();
    expect(ended).toEqual({
      code: 1,
      said: `quorate: port ${port} (HTTP) is in use; set QUORATE_PORT to another base port\n`,
    });
  });

  it('names the listener of a busy port, also when it is not the first', async () => {
    const taken = await listen();
    const { port } = taken.address() as AddressInfo;
    const ended = await start({ QUORATE_DATA_DIR: dir, QUORATE_PORT: String(port - 2) });
    taken.close();
    expect(ended.code).toBe(1);
    expect(ended.said).toMatch(
      /^quorate: port \d+ \((HTTP|provider API|Kubernetes gateway)\) is in use; [^\n]+\n$/,
    );
  });

  it.each(['eighty', '0', '99999', '8080.5'])('refuses QUORATE_PORT=%s', async (port) => {
    const ended = await start({ QUORATE_DATA_DIR: dir, QUORATE_PORT: port });
    expect(ended).toEqual({
      code: 1,
      said: `quorate: QUORATE_PORT must be a port number from 1 to 65529, not "${port}"\n`,
    });
  });

  it('refuses a QUORATE_PORT that fetch cannot reach, before it creates anything', async () => {
    const ended = await start({ QUORATE_DATA_DIR: dir, QUORATE_PORT: '10080' });
    expect(ended).toEqual({
      code: 1,
      said: "quorate: QUORATE_PORT names port 10080, which browsers and Node's fetch refuse to connect to; use another port\n",
    });
    expect(existsSync(path.join(dir, 'secrets.json'))).toBe(false);
  });

  it('names a directory that it cannot write to', async () => {
    const file = path.join(dir, 'a-file');
    writeFileSync(file, '');
    const below = path.join(file, 'data');
    const ended = await start({ QUORATE_DATA_DIR: below });
    expect(ended).toEqual({
      code: 1,
      said: `quorate: cannot write to ${below} (ENOTDIR); set QUORATE_DATA_DIR to a writable directory\n`,
    });
  });

  it('names the process that already uses the data directory, and leaves its files alone', async () => {
    const other = await standIn(dir);
    writeFileSync(path.join(dir, 'supervisor.pid'), String(other.pid));
    writeFileSync(path.join(dir, 'pids.json'), '{}');
    const ended = await start({ QUORATE_DATA_DIR: dir });
    await other.end();
    expect(ended).toEqual({
      code: 1,
      said: `quorate: already running on ${dir} as process ${other.pid}; stop it with: kill ${other.pid}\n`,
    });
    expect(readFileSync(path.join(dir, 'supervisor.pid'), 'utf8')).toBe(String(other.pid));
    expect(existsSync(path.join(dir, 'pids.json'))).toBe(true);
  });

  it('ignores a stale lock whose process is gone or is another program', async () => {
    const taken = await listen();
    const { port } = taken.address() as AddressInfo;
    for (const stale of ['', '999999', String(process.pid)]) {
      writeFileSync(path.join(dir, 'supervisor.pid'), stale);
      const ended = await start({ QUORATE_DATA_DIR: dir, QUORATE_PORT: String(port) });
      expect(ended.said).toContain('is in use'); // the next thing that is checked
    }
    taken.close();
    expect(existsSync(path.join(dir, 'supervisor.pid'))).toBe(false);
  });

  it('reports the shutdown once, despite repeated signals', async () => {
    chmodSync(dir, 0o755); // under root the database runs as another user, who must be able to enter
    const port = await freeBasePort();
    const ended = await interruptTwice(
      { QUORATE_DATA_DIR: dir, QUORATE_PORT: String(port) },
      'database ready',
    );
    expect(ended.said.match(/stopping/g)).toHaveLength(1);
    expect(ended.code).toBe(0);
  });

  it.each([
    [
      'that virsh is missing',
      undefined,
      'cannot query libvirt network default: virsh is not installed; see docs/how-to/libvirt.md',
    ],
    [
      'that the network is inactive',
      // An address reserved for documentation, which no host has.
      `echo "<network><ip address='192.0.2.1' netmask='255.255.255.0'></ip></network>"`,
      'libvirt network default is inactive; run: virsh net-start default',
    ],
  ])('reports %s when the provider is libvirt', async (_what, virsh, remedy) => {
    if (virsh !== undefined) {
      writeFileSync(path.join(dir, 'virsh'), `#!/bin/sh\n${virsh}\n`, { mode: 0o755 });
    }
    const ended = await start({ QUORATE_DATA_DIR: dir, AGENT_PROVIDER: 'libvirt', PATH: dir });
    expect(ended).toEqual({ code: 1, said: `quorate: ${remedy}\n` });
  });

  it('refuses to start on a database whose key is lost', async () => {
    mkdirSync(path.join(dir, 'pg'));
    writeFileSync(path.join(dir, 'pg', 'initdb.complete'), '');
    const port = await freeBasePort();
    const ended = await start({ QUORATE_DATA_DIR: dir, QUORATE_PORT: String(port) });
    expect(ended.code).toBe(1);
    expect(ended.said).toBe(
      `quorate: ${path.join(dir, 'secrets.json')} is missing or corrupt; restore it, or delete ${dir} to start over without its data\n`,
    );
  });
});
