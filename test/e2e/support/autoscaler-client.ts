/** Acts as a cluster's autoscaler with grpcurl and kubectl, using the files that its control-plane machine was given. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { parseAllDocuments } from 'yaml';
import { AUTOSCALER } from '../../../src/domain/autoscaling/autoscaler-pod';
import type { Installation } from './installation';

const run = promisify(execFile);
const PROTOS = resolve(__dirname, '../../../proto/autoscaler');
const SERVICE = 'clusterautoscaler.cloudprovider.v1.externalgrpc.CloudProvider';

interface ConfigDocument {
  readonly machine?: { readonly pods?: readonly object[] };
  readonly configFiles?: readonly { readonly mountPath: string; readonly content: string }[];
}

export class AutoscalerClient {
  private constructor(
    /** Stands for the directory that the pod mounts. */
    readonly dir: string,
    /** The machine's static pods. */
    readonly pods: readonly object[],
  ) {}

  /** Copies the files as they are now. Throws if the machine has none. */
  static async of(installation: Installation, cluster: string): Promise<AutoscalerClient> {
    const machines = await installation.cloudMachines('platform');
    const { ref = '', kubernetesEndpoint = '' } =
      machines.find((m) => m.hostname.startsWith(`${cluster}-`)) ?? {};
    const simulator = join(installation.dir, 'simulator');
    const file = readdirSync(simulator, { recursive: true, encoding: 'utf8' }).find((path) =>
      path.endsWith(`${ref}/config.yaml`),
    );
    const documents = parseAllDocuments(readFileSync(join(simulator, file ?? 'none'), 'utf8')).map(
      (document) => document.toJS() as ConfigDocument,
    );
    const files = documents.find(({ configFiles = [] }) =>
      configFiles.some(({ mountPath }) => mountPath.endsWith('cloud-config')),
    )?.configFiles;
    if (files === undefined) {
      throw new Error(`the control plane of ${cluster} has no autoscaler files`);
    }
    const dir = mkdtempSync(join(installation.dir, 'autoscaler-'));
    for (const { mountPath, content } of files) {
      const moved = content
        .replaceAll(AUTOSCALER.directory, dir)
        .replace('localhost:6443', kubernetesEndpoint);
      writeFileSync(join(dir, mountPath), moved);
    }
    return new AutoscalerClient(dir, documents[0]?.machine?.pods ?? []);
  }

  /** Rejects with grpcurl's output, which has the status code and message. */
  async call<Response = unknown>(method: string, request: object = {}): Promise<Response> {
    const config = readFileSync(join(this.dir, 'cloud-config'), 'utf8');
    const { address, cert, key, cacert } = JSON.parse(config) as Record<
      'address' | 'cert' | 'key' | 'cacert',
      string
    >;
    const { stdout } = await run('grpcurl', [
      '-cacert',
      cacert,
      '-cert',
      cert,
      '-key',
      key,
      '-import-path',
      PROTOS,
      '-proto',
      'externalgrpc.proto',
      '-emit-defaults',
      '-d',
      JSON.stringify(request),
      address,
      `${SERVICE}/${method}`,
    ]);
    return JSON.parse(stdout) as Response;
  }

  async kubectl(...args: string[]): Promise<string> {
    const files = ['--kubeconfig', join(this.dir, 'kubeconfig'), '--cache-dir', join(this.dir, 'cache')];
    return (await run('kubectl', [...files, ...args])).stdout.trim();
  }
}
