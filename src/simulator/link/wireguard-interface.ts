import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { promisify } from 'node:util';
import type { ProvisionResponse } from '../../generated/proto/talos/link/link';
import { WireGuardGo } from '../../platform/network/wireguard-go';

const NAME = 'siderolink';

const run = async (program: string, ...args: string[]): Promise<string> =>
  (await promisify(execFile)(program, args)).stdout.trim();

export class WireGuardInterface {
  private readonly userspace = new WireGuardGo(NAME);

  /** Sets a new private key, and returns the public one. */
  async start(keyFile: string, signal: AbortSignal): Promise<string> {
    writeFileSync(keyFile, await run('wg', 'genkey'), { mode: 0o600 });
    await this.userspace.ready(signal);
    await run('wg', 'set', NAME, 'private-key', keyFile);
    await run('ip', 'link', 'set', NAME, 'mtu', '1280', 'up');
    return run('wg', 'show', NAME, 'public-key');
  }

  async configure(
    { serverPublicKey, serverAddress, nodeAddressPrefix }: ProvisionResponse,
    endpoint: string,
  ): Promise<void> {
    await run('ip', 'address', 'replace', nodeAddressPrefix, 'dev', NAME, 'nodad');
    const peer = ['endpoint', endpoint, 'allowed-ips', `${serverAddress}/128`, 'persistent-keepalive', '25'];
    await run('wg', 'set', NAME, 'peer', serverPublicKey, ...peer);
  }

  async listenPort(): Promise<number> {
    return Number(await run('wg', 'show', NAME, 'listen-port'));
  }

  /** The age of the last WireGuard handshake, counted from the Unix epoch if there was none. */
  async handshakeAgeMs(): Promise<number> {
    const [, seconds = '0'] = (await run('wg', 'show', NAME, 'latest-handshakes')).split(/\s/);
    return Date.now() - Number(seconds) * 1000;
  }

  stop(): Promise<void> {
    return this.userspace.process.stop('graceful');
  }
}
