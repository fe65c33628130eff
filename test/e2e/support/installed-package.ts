/** Installs Quorate in an empty directory, and uses it through its commands and SDK only. */
import { execFile, spawn } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { compareWithLockFile } from './compare-with-lock-file';
import { clusterPorts, freeBasePort } from '../../support/free-port';
import { READY_MS, until } from './installation';

export const CHECKOUT = path.resolve(__dirname, '../../..');
const TIMEOUT_MS = 15 * 60_000;

/** The infrastructure client that the provider guide's example imports. */
const EMPTY_SHELF = `
import type { InventoryMachine, WorkRequest } from 'quorate/provider';
export class Shelf {
  constructor(readonly site: string) {}
  async has(_name: string) { return false; }
  async take(_name: string, _request: WorkRequest) { return false; }
  async waitForTalos(_name: string, _signal: AbortSignal): Promise<InventoryMachine> { throw new Error('empty'); }
  async putBack(_ref: string, _signal: AbortSignal) {}
  async all(): Promise<InventoryMachine[]> { return []; }
}
// @ts-expect-error: proves that the SDK's types are not any
export const invalid: InventoryMachine = {};
`;

/** `install` is a shell script that adds the package to the project in its working directory. */
export function describeInstalledPackage(name: string, install: string): void {
  jest.setTimeout(TIMEOUT_MS);
  const temp = mkdtempSync(path.join(tmpdir(), 'quorate-package-'));
  const cwd = path.join(temp, 'my project');
  const env: NodeJS.ProcessEnv = {
    ...Object.fromEntries(Object.entries(process.env).filter(([key]) => !key.startsWith('QUORATE_'))),
    // Without the checkout's commands, which `npm run` adds.
    PATH: [
      `${cwd}/node_modules/.bin`,
      ...process.env['PATH']!.split(':').filter((dir) => !dir.includes('node_modules')),
    ].join(':'),
    XDG_CONFIG_HOME: path.join(temp, 'config'),
    SIMULATOR_KUBERNETES: 'simulated',
    KEY_POOL_SIZE: '1',
    npm_config_audit: 'false',
  };
  const stops: (() => Promise<unknown>)[] = [];
  let port: number;
  let server: ReturnType<typeof background>;

  function sh(script: string): Promise<string> {
    return new Promise((resolve, reject) => {
      execFile('sh', ['-ec', script], { cwd, env, timeout: TIMEOUT_MS }, (error, stdout, stderr) =>
        error === null ? resolve(stdout.trim()) : reject(new Error(`${script}\n${stdout}${stderr}`)),
      );
    });
  }

  function background(command: string, extraEnv: NodeJS.ProcessEnv = {}) {
    const child = spawn('sh', ['-c', `exec ${command} 2>&1`], { cwd, env: { ...env, ...extraEnv } });
    let output = '';
    child.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
    const exited = new Promise((resolve) => child.once('exit', resolve));
    const stop = (): Promise<unknown> => {
      child.kill();
      return exited;
    };
    stops.unshift(stop);
    const prints = async (text: string): Promise<string> => {
      const isDone = () => output.includes(text) || child.exitCode !== null || undefined;
      await until(text, READY_MS, isDone).catch(() => undefined); // The assertion shows the output.
      expect(output).toContain(text);
      return output;
    };
    return { stop, prints };
  }

  async function expectAgentToRegister(command: string, agentName: string, extraEnv = {}): Promise<void> {
    const agent = background(command, {
      AGENT_ENDPOINT: `localhost:${port + 1}`,
      AGENT_CA_URL: `http://127.0.0.1:${port}/api/v1/provider-ca`,
      AGENT_JOIN_TOKEN: /qj_[\w-]+/.exec(await sh('quorate provider token simulated'))?.[0],
      AGENT_NAME: agentName,
      AGENT_SITE: agentName,
      AGENT_STATE_DIR: path.join(temp, agentName),
      ...extraEnv,
    });
    await agent.prints('"registered"');
    expect(await agent.stop()).toBe(0);
  }

  describe(name, () => {
    beforeAll(async () => {
      chmodSync(temp, 0o755); // Under root, PostgreSQL runs as another user.
      mkdirSync(cwd);
      writeFileSync(path.join(cwd, 'package.json'), '{ "type": "module" }');
      await sh(install);
      await sh('touch installed');
      port = await freeBasePort();
      Object.assign(env, { QUORATE_PORT: String(port), KUBE_GATEWAY_CLUSTER_PORTS: clusterPorts(port) });
      server = background('quorate start');
      await server.prints('Press Ctrl-C');
    });

    afterAll(async () => {
      for (const stop of stops) {
        await stop();
      }
      rmSync(temp, { recursive: true, force: true });
    });

    test('the dependencies have the versions of the lock file', () => {
      expect(compareWithLockFile(cwd, process.platform, process.arch)).toEqual({
        notLocked: [],
        notInstalled: [],
      });
    });

    test('the commands that start prints create a cluster', async () => {
      const output = await server.prints('npx quorate cluster create');
      await sh(output.match(/^ {2}(npx|alias) .*/gm)!.join('\n'));
      expect(await sh('quorate cluster list')).toMatch(/demo-xs +Available/);
      expect(await sh('cat kubeconfig')).toContain('server: https://');
      expect(await sh('quorate-simulator machines list')).toContain('configured');
    });

    test('the console is served', async () => {
      const url = `http://127.0.0.1:${port}`;
      const page = await (await fetch(url, { headers: { accept: 'text/html' } })).text();
      const script = await fetch(new URL(/src="([^"]+\.js)"/.exec(page)![1]!, url));
      expect(script.headers.get('content-type')).toContain('javascript');
      expect(await script.text()).not.toBe('');
    });

    test('a second start on the same data is refused', async () => {
      await expect(sh('quorate start')).rejects.toThrow('already running');
    });

    test("quorate-admin finds the working directory's installation", async () => {
      expect(await sh('quorate-admin token recover --reason "operator token lost"')).toContain('qt_');
    });

    test('quorate-agent registers', async () => {
      const { url, token } = JSON.parse(await sh('cat .data/simulator.json'));
      await expectAgentToRegister('quorate-agent', 'bundled', { SIMULATOR_URL: url, SIMULATOR_TOKEN: token });
    });

    test('quorate-provider-check fails a program that is no agent', async () => {
      await expect(sh(`TMPDIR="${temp}" quorate-provider-check --call-seconds 1 -- true`)).rejects.toThrow(
        /^broken /m,
      );
    });

    test("the provider guide's example compiles and registers", async () => {
      const guide = readFileSync(path.join(CHECKOUT, 'docs/how-to/write-a-provider.md'), 'utf8');
      writeFileSync(path.join(cwd, 'agent.ts'), /```ts\n(.*?)```/s.exec(guide)![1]!);
      writeFileSync(path.join(cwd, 'shelf.ts'), EMPTY_SHELF);
      // The guide installs TypeScript and Node's types. The checkout's copies take their place.
      const tools = path.join(CHECKOUT, 'node_modules');
      const flags = /^npx tsc (.*)/m.exec(guide)![1]!;
      await sh(`node "${tools}/typescript-native/bin/tsc" --typeRoots "${tools}/@types" ${flags}`);
      await expectAgentToRegister('node agent.js', 'shelf');
      await expect(sh('node agent.js')).rejects.toThrow('AGENT_ENDPOINT is not set');
      expect(await sh(`node -p "typeof require('quorate/provider').runAgent"`)).toBe('function');
    });

    test('it stops cleanly, and has written nothing into the package', async () => {
      expect(await server.stop()).toBe(0);
      expect(existsSync(path.join(cwd, '.data/secrets.json'))).toBe(true);
      expect(await sh('find node_modules/quorate -newer installed')).toBe('');
    });

    test('for macOS, npm adds the binaries of that platform', async () => {
      await sh('npm install --os=darwin --cpu=arm64 --ignore-scripts');
      expect(compareWithLockFile(cwd, 'darwin', 'arm64')).toEqual({ notLocked: [], notInstalled: [] });
    });
  });
}
