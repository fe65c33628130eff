/** Simulator tests call its machines with raw grpc-js, without the server's client. */
import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import type { ChannelCredentials, ClientReadableStream, ServiceError } from '@grpc/grpc-js';
import { parse } from 'yaml';
import { createTls } from '../../src/platform/network/grpc-tls';
import type { MachineConfigInput } from '../../src/domain/machine-config/machine-config-input';
import { renderMachineConfig } from '../../src/domain/machine-config/render/render-machine-config';
import type { SecretsBundle } from '../../src/domain/machine-config/secrets/secrets-bundle';
import { ContainerDriver } from '../../src/generated/proto/talos/common/common';
import { GetRequest, ListResponse, StateClient } from '../../src/generated/proto/talos/cosi/state';
import {
  ApplyConfigurationRequest,
  ApplyConfigurationRequest_Mode as Mode,
  ImagePullRequest,
  MachineServiceClient,
  RebootRequest_Mode,
  ResetRequest_WipeMode,
  type ApplyConfigurationResponse,
  type BootstrapRequest,
  type BootstrapResponse,
  type EtcdLeaveClusterResponse,
  type EtcdMember,
  type EtcdMemberListResponse,
  type Event,
  type EtcdRemoveMemberByIDResponse,
  type RebootResponse,
  type ResetResponse,
  type ServiceListResponse,
  UpgradeRequest_RebootMode,
  type UpgradeResponse,
  type VersionResponse,
} from '../../src/generated/proto/talos/machine/machine';
import { CertificateAuthority } from '../../src/infrastructure/pki/certificate-authority';
import { generateSecretsBundle } from '../../src/infrastructure/pki/generate-secrets-bundle';
import { toStandardLabel } from '../../src/infrastructure/pki/pem-labels';
import type { MachineView } from '../../src/simulator/control-api/control-api-types';
import { SimulatedDataCenter, type DataCenterOptions } from '../../src/simulator/simulated-data-center';
import { poll, type Probe } from './poll';

export const TALOS_VERSION = '1.13.9';
const DAY_MS = 86_400_000;

export function temporaryDirectory(): { dir: string; remove: () => void } {
  const dir = mkdtempSync(path.join(os.tmpdir(), 'quorate-simulator-'));
  return { dir, remove: () => rmSync(dir, { recursive: true, force: true }) };
}

export async function startDataCenter(
  stateDir: string,
  options: Partial<DataCenterOptions> = {},
): Promise<SimulatedDataCenter> {
  const dataCenter = new SimulatedDataCenter({
    stateDir,
    token: 'test-token',
    etcd: 'modelled',
    latencyMs: 0,
    ...options,
  });
  await dataCenter.start();
  return dataCenter;
}

/** Polls until the probe holds, also through errors: a machine refuses calls while it boots. */
export const until = <T>(what: string, probe: Probe<T>, withinMs = 20_000): Promise<T> =>
  poll(what, probe, { withinMs, everyMs: 25, retriesErrors: true });

export async function newSecrets(): Promise<SecretsBundle> {
  // 2048 instead of Talos's 4096 bits: only the form matters here, and it takes a tenth of the time.
  const { privateKey } = generateKeyPairSync('rsa', {
    modulusLength: 2048,
    privateKeyEncoding: { type: 'pkcs1', format: 'pem' },
    publicKeyEncoding: { type: 'pkcs1', format: 'pem' },
  });
  return generateSecretsBundle(TALOS_VERSION, { take: async () => privateKey }, new Date());
}

export function renderConfig(
  secrets: SecretsBundle,
  hostname: string,
  over: Partial<MachineConfigInput> = {},
): string {
  return renderMachineConfig({
    clusterName: 'orders',
    role: 'control-plane',
    hostname,
    endpoint: 'https://orders.clusters.example:8443',
    talosVersion: TALOS_VERSION,
    contractVersion: over.talosVersion ?? TALOS_VERSION,
    kubernetesVersion: '1.34.1',
    installDisk: '/dev/vda',
    schematicId: '376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba',
    certSANs: ['127.0.0.1'],
    skipNodeRegistration: false,
    secrets,
    patches: [],
    ...over,
  });
}

/** One machine, seen over the Talos API. */
export class TalosCaller {
  private readonly machine: MachineServiceClient;
  private readonly state: StateClient;

  constructor(address: string, channel: ChannelCredentials) {
    const options = { 'grpc.initial_reconnect_backoff_ms': 50, 'grpc.max_reconnect_backoff_ms': 100 };
    this.machine = new MachineServiceClient(address, channel, options);
    this.state = new StateClient(address, channel, options);
  }

  static insecure(view: MachineView): TalosCaller {
    const channel = createTls(null, null, null, { rejectUnauthorized: false });
    return new TalosCaller(view.talosEndpoint, channel);
  }

  static async secure(
    view: MachineView,
    secrets: SecretsBundle,
    roles: readonly string[] = ['os:admin'],
    usage: 'client' | 'both' = 'client',
  ): Promise<TalosCaller> {
    const ca = await CertificateAuthority.load(secrets.certs.os);
    const pair = await ca.issue({ organizations: roles, usage, now: new Date(), ttlMs: DAY_MS });
    const channel = createTls(
      Buffer.from(secrets.certs.os.crt),
      Buffer.from(toStandardLabel(pair.key)),
      Buffer.from(pair.crt),
    );
    return new TalosCaller(view.talosEndpoint, channel);
  }

  apply(text: string, more: { mode?: Mode; dryRun?: boolean } = {}): Promise<ApplyConfigurationResponse> {
    const request: ApplyConfigurationRequest = {
      data: Buffer.from(text),
      mode: more.mode ?? Mode.AUTO,
      dryRun: more.dryRun ?? false,
      tryModeTimeout: undefined,
    };
    return this.call((client, done) => client.applyConfiguration(request, deadline(), done));
  }

  bootstrap(recoverEtcd = false): Promise<BootstrapResponse> {
    const request: BootstrapRequest = { recoverEtcd, recoverSkipHashCheck: false };
    return this.call((client, done) => client.bootstrap(request, deadline(), done));
  }

  async snapshot(): Promise<Buffer> {
    const parts: Buffer[] = [];
    for await (const part of this.machine.etcdSnapshot({})) {
      parts.push((part as { readonly bytes: Buffer }).bytes);
    }
    return Buffer.concat(parts);
  }

  /** The messages of a service's log, or of the kernel log. */
  async logMessages(id: string): Promise<string[]> {
    const stream =
      id === 'dmesg'
        ? this.machine.dmesg({ follow: false, tail: false })
        : this.machine.logs({
            namespace: 'system',
            id,
            driver: ContainerDriver.CONTAINERD,
            follow: false,
            tailLines: -1,
          });
    return ((await stream.toArray()) as { readonly bytes: Buffer }[]).map(({ bytes }) => bytes.toString());
  }

  /** Reads that many status events. */
  async events(count: number): Promise<(string | undefined)[]> {
    const call = this.machine.events({ tailEvents: -1, tailId: '', tailSeconds: 0, withActorId: '' });
    const told: (string | undefined)[] = [];
    call.on('error', () => undefined); // it is cancelled below
    for await (const event of call) {
      if (told.push((event as Event).data?.typeUrl) === count) {
        break;
      }
    }
    call.cancel();
    return told;
  }

  recover(snapshot: Buffer): Promise<unknown> {
    return this.call((client, done) => {
      const call = client.etcdRecover(done);
      for (let at = 0; at < snapshot.length; at += 1 << 16) {
        call.write({ metadata: undefined, bytes: snapshot.subarray(at, at + (1 << 16)) });
      }
      call.end();
      return call;
    });
  }

  async version(): Promise<{ tag: string; platform: string }> {
    const answer = await this.call<VersionResponse>((client, done) => client.version({}, deadline(), done));
    return {
      tag: answer.messages[0]?.version?.tag ?? '',
      platform: answer.messages[0]?.platform?.name ?? '',
    };
  }

  async services(): Promise<Record<string, string>> {
    const answer = await this.call<ServiceListResponse>((client, done) =>
      client.serviceList({}, deadline(), done),
    );
    return Object.fromEntries((answer.messages[0]?.services ?? []).map(({ id, state }) => [id, state]));
  }

  async members(): Promise<EtcdMember[]> {
    const answer = await this.call<EtcdMemberListResponse>((client, done) =>
      client.etcdMemberList({ queryLocal: false }, deadline(), done),
    );
    return answer.messages[0]?.members ?? [];
  }

  removeMember(memberId: bigint): Promise<EtcdRemoveMemberByIDResponse> {
    return this.call((client, done) => client.etcdRemoveMemberById({ memberId }, deadline(), done));
  }

  leave(): Promise<EtcdLeaveClusterResponse> {
    return this.call((client, done) => client.etcdLeaveCluster({}, deadline(40_000), done));
  }

  pull(reference: string): Promise<unknown> {
    return this.call((client, done) =>
      client.imagePull(ImagePullRequest.create({ reference }), deadline(), done),
    );
  }

  reboot(): Promise<RebootResponse> {
    return this.call((client, done) => client.reboot({ mode: RebootRequest_Mode.DEFAULT }, deadline(), done));
  }

  /** Another one after each boot. */
  async bootId(): Promise<string> {
    const parts: Buffer[] = [];
    for await (const part of this.machine.read({ path: '/proc/sys/kernel/random/boot_id' })) {
      parts.push((part as { readonly bytes: Buffer }).bytes);
    }
    return Buffer.concat(parts).toString('utf8');
  }

  upgrade(image: string): Promise<UpgradeResponse> {
    const request = {
      image,
      preserve: false,
      stage: false,
      force: false,
      rebootMode: UpgradeRequest_RebootMode.DEFAULT,
    };
    return this.call((client, done) => client.upgrade(request, deadline(), done));
  }

  reset(labels: readonly string[], graceful: boolean): Promise<ResetResponse> {
    const systemPartitionsToWipe = labels.map((label) => ({ label, wipe: true }));
    return this.call((client, done) =>
      client.reset(
        {
          graceful,
          reboot: true,
          systemPartitionsToWipe,
          userDisksToWipe: [],
          mode: ResetRequest_WipeMode.ALL,
        },
        deadline(),
        done,
      ),
    );
  }

  /** The spec of a resource, from its YAML. */
  async get<T>(namespace: string, type: string, id: string): Promise<T> {
    const request: GetRequest = { namespace, type, id, options: undefined };
    return new Promise((resolve, reject) => {
      this.state.get(request, deadline(), (error, answer) =>
        error === null ? resolve(parse(answer.resource?.spec?.yamlSpec ?? '') as T) : reject(error),
      );
    });
  }

  async list(namespace: string, type: string): Promise<string[]> {
    const stream: ClientReadableStream<ListResponse> = this.state.list({
      namespace,
      type,
      options: undefined,
    });
    const ids: string[] = [];
    for await (const item of stream) {
      ids.push((item as ListResponse).resource?.metadata?.id ?? '');
    }
    return ids;
  }

  async status(): Promise<{ stage: string; ready: boolean; unmet: string[] }> {
    const spec = await this.get<{
      stage: string;
      status: { ready: boolean; unmetConditions: { name: string }[] };
    }>('runtime', 'MachineStatuses.runtime.talos.dev', 'machine');
    return {
      stage: spec.stage,
      ready: spec.status.ready,
      unmet: spec.status.unmetConditions.map((condition) => condition.name),
    };
  }

  close(): void {
    this.machine.close();
    this.state.close();
  }

  private call<T>(
    start: (client: MachineServiceClient, done: (error: ServiceError | null, answer: T) => void) => unknown,
  ): Promise<T> {
    return new Promise((resolve, reject) => {
      start(this.machine, (error, answer) => (error === null ? resolve(answer) : reject(error)));
    });
  }
}

/** The generated overloads with call options want metadata too; a call without them has no deadline. */
function deadline(ms = 10_000): never {
  return { deadline: Date.now() + ms } as never;
}
