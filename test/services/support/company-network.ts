/**
 * Two network namespaces without a route out. The inner one reaches only a resolver and Tinyproxy in the outer one, which
 * also has the public address. Unix sockets join both to the servers in the test's own process.
 */
import { writeFileSync } from 'node:fs';
import { SupervisedProcess, type Environment } from '../../../src/platform/supervised-process';
import { until } from '../../e2e/support/installation';
import { run } from './replicated-installation';

const GATEWAY = '10.77.0.1';
export const PUBLIC_ADDRESS = '203.0.113.10';
export const PRIVATE_ADDRESS = '10.77.1.10';
export const PROXY_PASSWORD = 'of-the-proxy';
export const PROXY_URL = `http://quorate:${PROXY_PASSWORD}@${GATEWAY}:3128`;

type Side = 'inner' | 'outer';
type Address = { readonly path: string } | { readonly host: string; readonly port: number };

const RELAY = `const net = require('node:net');
const [from, to] = process.argv.slice(1).map((text) => JSON.parse(text));
net.createServer((client) => {
  const upstream = net.connect(to).on('error', () => client.destroy());
  client.on('error', () => upstream.destroy()).pipe(upstream).pipe(client);
}).listen(from, () => console.log('listening'));`;

export class CompanyNetwork {
  private readonly processes: SupervisedProcess[] = [];
  private readonly pids = { inner: '', outer: '' };
  /** Tinyproxy's log. */
  proxyLog: readonly string[] = [];

  constructor(private readonly dir: string) {}

  /** Names under corp.test have the public address, except for intranet.corp.test. */
  async start(): Promise<void> {
    const { dir } = this;
    writeFileSync(`${dir}/resolv.conf`, `nameserver ${GATEWAY}\n`);
    const enter = `ip link set lo up; mount --bind ${dir}/resolv.conf /etc/resolv.conf; echo pid $$; exec sleep 900`;
    for (const side of ['inner', 'outer'] as const) {
      const output = await this.spawn(['unshare', '--net', '--mount', 'sh', '-ec', enter], /^pid /);
      this.pids[side] = output.at(-1)?.slice('pid '.length) ?? '';
    }
    const outer = `ip link add inner type veth peer name outer netns ${this.pids.inner}
      ip address add ${GATEWAY}/30 dev inner; ip link set inner up
      ip address add ${PUBLIC_ADDRESS}/32 dev lo; ip address add ${PRIVATE_ADDRESS}/32 dev lo`;
    await this.run('outer', ['sh', '-ec', outer]);
    await this.run('inner', ['sh', '-ec', 'ip address add 10.77.0.2/30 dev outer; ip link set outer up']);
    const flags = `--no-daemon --conf-file=/dev/null --no-resolv --no-hosts --local=/corp.test/
      --address=/corp.test/${PUBLIC_ADDRESS} --address=/intranet.corp.test/${PRIVATE_ADDRESS}`;
    await this.serve('outer', ['dnsmasq', ...flags.split(/\s+/)], /started/);
    const config = `Listen ${GATEWAY}\nPort 3128\nConnectPort 443\nBasicAuth quorate ${PROXY_PASSWORD}\nLogLevel Info\n`;
    writeFileSync(`${dir}/tinyproxy.conf`, config);
    this.proxyLog = await this.serve(
      'outer',
      ['tinyproxy', '-d', '-c', `${dir}/tinyproxy.conf`],
      /Accepting connections/,
    );
  }

  /** The HOST:PORT of each request that has reached the proxy. */
  get tunnels(): string[] {
    return this.proxyLog.flatMap((line) => /Request .*: CONNECT (\S+)/.exec(line)?.[1] ?? []);
  }

  async relay(side: Side, from: Address, to: Address): Promise<void> {
    await this.serve(
      side,
      [process.execPath, '-e', RELAY, JSON.stringify(from), JSON.stringify(to)],
      /listening/,
    );
  }

  /** Starts a program, and returns its growing output once a line matches. */
  serve(side: Side, command: string[], ready: RegExp, env: Environment = {}): Promise<string[]> {
    return this.spawn(['nsenter', ...this.entering(side), ...command], ready, env);
  }

  /** Returns the standard output. Rejects if the program fails. */
  async run(side: Side, command: string[], env: Environment = {}, input = ''): Promise<string> {
    const running = run('nsenter', [...this.entering(side), ...command], {
      env: { PATH: process.env['PATH'], ...env },
    });
    running.child.stdin?.on('error', () => undefined).end(input);
    return (await running).stdout;
  }

  async stop(): Promise<void> {
    await Promise.all(this.processes.map((child) => child.stop('kill')));
  }

  private entering(side: Side): string[] {
    return ['--target', this.pids[side], '--net', '--mount'];
  }

  private async spawn(command: string[], ready: RegExp, env: Environment = {}): Promise<string[]> {
    const output: string[] = [];
    const child = new SupervisedProcess(command, (line) => output.push(line), env, this.dir);
    this.processes.push(child);
    const isReady = (): boolean => output.some((line) => ready.test(line));
    await until(`${command.join(' ')} is ready`, 240_000, () => !child.running || isReady() || undefined);
    expect(isReady() ? '' : output.join('\n')).toBe('');
    return output;
  }
}
