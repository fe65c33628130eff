/** Runs the built server and `quorate-admin` as child processes, because a process never leaves drill mode. */
import { spawn, type ChildProcess } from 'node:child_process';
import type { Answered } from './api';
import { until } from './failing-database';
import { freePort } from './free-port';

type Env = Readonly<Record<string, string>>;

const GATEWAY_PORTS = ['KUBE_GATEWAY_PORT', 'PROVIDER_PORT', 'TALOS_PROXY_PORT'] as const;

class Program {
  output = '';
  /** Resolves with the exit code. */
  readonly ended: Promise<unknown>;
  protected readonly child: ChildProcess;

  constructor(args: readonly string[], env: Env) {
    this.child = spawn(process.execPath, args, { env });
    for (const stream of [this.child.stdout, this.child.stderr]) {
      stream?.on('data', (chunk: Buffer) => (this.output += chunk.toString()));
    }
    this.ended = new Promise((resolve) => this.child.once('close', resolve));
  }
}

export async function runAdmin(env: Env, ...args: string[]): Promise<{ code: unknown; output: string }> {
  const program = new Program(['bin/quorate-admin.mjs', ...args], env);
  return { code: await program.ended, output: program.output };
}

export class ServerProcess extends Program {
  private constructor(private readonly env: Env) {
    super(['dist/main.js'], env);
  }

  /** Resolves once the server is ready. */
  static async start(settings: Env): Promise<ServerProcess> {
    const env: Record<string, string> = { ...settings, LISTEN_HOST: '127.0.0.1', LOG_LEVEL: 'info' };
    for (const name of ['HTTP_PORT', ...GATEWAY_PORTS]) {
      env[name] = String(await freePort());
    }
    const server = new ServerProcess(env);
    const isReady = async (): Promise<boolean> => (await fetch(server.url('readyz'))).ok;
    await until('the server is ready', async () => server.child.exitCode !== null || (await isReady()));
    return server;
  }

  get gatewayPorts(): number[] {
    return GATEWAY_PORTS.map((name) => Number(this.env[name]));
  }

  async call(
    token: string,
    method: string,
    path: string,
    body?: object,
  ): Promise<Pick<Answered, 'status' | 'body'>> {
    const response = await fetch(this.url(`api/v1/${path}`), {
      method,
      headers: { authorization: `Bearer ${token}`, ...(body && { 'content-type': 'application/json' }) },
      ...(body && { body: JSON.stringify(body) }),
    });
    const text = await response.text();
    return { status: response.status, body: text === '' ? undefined : JSON.parse(text) };
  }

  async stop(): Promise<void> {
    this.child.kill('SIGTERM');
    await this.ended;
  }

  private url(path: string): string {
    return `http://127.0.0.1:${this.env['HTTP_PORT']}/${path}`;
  }
}
