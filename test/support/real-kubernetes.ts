/** A real etcd and kube-apiserver on loopback, started from a rendered machine config. Missing binaries fail. */
import path from 'node:path';
import type { SecretsBundle } from '../../src/domain/machine-config/secrets/secrets-bundle';
import { BinaryResolver } from '../../src/simulator/binaries/binary-resolver';
import { readBinarySettings } from '../../src/simulator/binaries/binary-settings';
import type { NodeConfig } from '../../src/simulator/config/node-config';
import { checkConfig } from '../../src/simulator/config/validate-config';
import { ApiClient } from '../../src/simulator/control-plane/api-client';
import { renderComponent } from '../../src/simulator/control-plane/render-component';
import { socketUrl } from '../../src/simulator/etcd/client-socket';
import type { RunningEtcdMember } from '../../src/simulator/etcd/etcd-engine';
import { RealEtcd } from '../../src/simulator/etcd/real-etcd';
import { SupervisedProcess } from '../../src/platform/supervised-process';
import { freePort } from './free-port';
import { newSecrets, renderConfig, temporaryDirectory, until } from './simulated-cloud';

/** Tests take binaries from PATH, the cache or conda-forge, and never contact the release hosts. */
export const NO_DOWNLOADS = { KUBERNETES_DOWNLOAD_URL: 'off', ETCD_DOWNLOAD_URL: 'off' };

export interface RealApiServerOptions {
  readonly version?: string;
  /** The minor version of the Talos whose flags it gets. */
  readonly talosMinor?: number;
  readonly secrets?: SecretsBundle;
  /** Replaces the config that is rendered from the secrets. */
  readonly machineConfig?: string;
  readonly flags?: readonly string[];
  /** Restores etcd from this snapshot. */
  readonly snapshotFile?: string;
}

export interface RealApiServer {
  /** host:port */
  readonly endpoint: string;
  readonly secrets: SecretsBundle;
  readonly admin: ApiClient;
  readonly etcd: RunningEtcdMember;
  readonly etcdUrl: string;
  readonly config: NodeConfig;
  /** The directory of the Kubernetes programs. */
  readonly binaries: string;
  stop(): Promise<void>;
}

/** No controller manager, scheduler or kubelet runs beside it. */
export async function startRealApiServer(options: RealApiServerOptions = {}): Promise<RealApiServer> {
  const {
    version = '1.34.3',
    talosMinor = 13,
    flags = [],
    snapshotFile,
    secrets = await newSecrets(),
  } = options;
  const binaries = new BinaryResolver(readBinarySettings({ ...process.env, ...NO_DOWNLOADS }));
  const program = path.join(await binaries.kubernetes(version), 'kube-apiserver');
  const engine = new RealEtcd(await binaries.etcd());
  const { config } = checkConfig(
    options.machineConfig ?? renderConfig(secrets, 'cp-1', { kubernetesVersion: version }),
    talosMinor,
  );
  const { dir, remove } = temporaryDirectory();
  const seat = {
    name: 'cp-1',
    dataDir: path.join(dir, 'etcd'),
    clientPort: await freePort(),
    peerPort: await freePort(),
  };
  const etcd = await (snapshotFile === undefined
    ? engine.bootstrap(seat)
    : engine.recover(seat, snapshotFile));
  const port = await freePort();
  const args = await renderComponent('kube-apiserver', config, {
    dir,
    port,
    upstreamUrl: socketUrl(seat.clientPort),
    talosMinor,
    etcdVersion: engine.version,
  });
  const output: string[] = [];
  const server = new SupervisedProcess([program, ...args, ...flags], (line) => output.push(line));
  const admin = await ApiClient.create(config, port);
  const stop = async (): Promise<void> => {
    admin.close();
    await server.stop('kill');
    await etcd.stop('kill');
    remove();
  };
  try {
    await until('kube-apiserver is ready', async () => !server.running || admin.probe('/readyz'), 180_000);
    await until('the default namespace exists', () => admin.call('GET', '/api/v1/namespaces/default'));
  } catch (cause) {
    await stop();
    throw new Error(`kube-apiserver did not start:\n${output.slice(-20).join('\n')}`, { cause });
  }
  return {
    endpoint: `127.0.0.1:${port}`,
    secrets,
    admin,
    etcd,
    etcdUrl: socketUrl(seat.clientPort),
    config,
    binaries: path.dirname(program),
    stop,
  };
}
