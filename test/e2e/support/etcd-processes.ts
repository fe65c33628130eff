/** Reaches an installation's etcd processes directly, through their private sockets. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { GatewayClient, type Json } from '../../../src/simulator/etcd/gateway-client';

export interface EtcdProcess {
  readonly name: string;
  /** The client URL that it advertises. */
  readonly url: string;
  readonly socket: string;
}

/** @param dir etcd processes with data below it are ours. */
export async function etcdProcesses(dir: string): Promise<EtcdProcess[]> {
  const { stdout } = await promisify(execFile)('ps', ['-ww', '-axo', 'pid,args'], { maxBuffer: 1 << 24 });
  return stdout.split('\n').flatMap((line) => {
    const [, pid, name = '', socket] =
      /^ *(\d+) \S*etcd --name=(\S+) .*--listen-client-urls=unix:\/\/(\S+)/.exec(line) ?? [];
    return pid !== undefined && line.includes(dir)
      ? [{ name, url: `unix://${socket}`, socket: `/proc/${pid}/cwd/${socket}` }]
      : [];
  });
}

export function callEtcd(
  { socket }: EtcdProcess,
  path: string,
  body: Json,
  timeoutMs: number,
): Promise<Json> {
  const client = new GatewayClient(socket);
  return client.call(path, body, timeoutMs).finally(() => client.close());
}
