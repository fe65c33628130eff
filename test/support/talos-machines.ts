/** A GrpcTalosMachines, and fake Talos machines for it to call. */
import type { SecretsBundle } from '../../src/domain/machine-config/secrets/secrets-bundle';
import {
  EtcdMemberAlarm_AlarmType,
  EtcdMemberListResponse,
  EtcdStatusResponse,
} from '../../src/generated/proto/talos/machine/machine';
import { generateSecretsBundle } from '../../src/infrastructure/pki/generate-secrets-bundle';
import { RsaKeyPool } from '../../src/infrastructure/pki/rsa-key-pool';
import { ClientIdentities } from '../../src/infrastructure/talos/connection/client-identities';
import { resourceOf, startFakeTalos, type FakeTalos, type FakeTalosOptions } from '../fakes/talos-server';
import { GrpcTalosMachines } from '../../src/infrastructure/talos/grpc-talos-machines';

export const version = { messages: [{ version: { tag: 'v1.13.9' } }] };
const running = resourceOf(
  'stage: running\nstatus:\n    ready: false\n    unmetConditions:\n        - name: services\n          reason: etcd',
);
export const maintenance = resourceOf(
  'stage: maintenance\nstatus:\n    ready: true\n    unmetConditions: []',
);
export const own = 0xf000000000000001n;

export const configured = {
  version,
  'MachineStatuses.runtime.talos.dev': running,
  'Identities.cluster.talos.dev': resourceOf('nodeId: abc123'),
  'ExtensionStatuses.runtime.talos.dev': resourceOf('metadata:\n    name: schematic\n    version: abc'),
  'NodeStatuses.kubernetes.talos.dev': resourceOf('nodename: cp-1\nnodeReady: true\nunschedulable: false'),
  'StaticPodStatuses.kubernetes.talos.dev': resourceOf(
    'phase: Running\nconditions:\n    - type: Ready\n      status: "False"',
    'kube-system/kube-scheduler-cp-1',
  ),
  hostname: { messages: [{ hostname: 'cp-1' }] },
  serviceList: {
    messages: [
      {
        services: [
          { id: 'etcd', state: 'Running', health: { unknown: false, healthy: true } },
          { id: 'cri', state: 'Running', health: { unknown: true, healthy: false } },
          { id: 'udevd', state: 'Finished' },
        ],
      },
    ],
  },
  etcdMemberList: EtcdMemberListResponse.fromPartial({
    messages: [
      {
        members: [
          { id: own, hostname: 'cp-1' },
          { id: 2n, isLearner: true },
        ],
      },
    ],
  }),
  etcdStatus: EtcdStatusResponse.fromPartial({
    messages: [
      {
        memberStatus: {
          memberId: own,
          leader: 2n,
          errors: ['etcdserver: no leader', 'memberID:2 alarm:NOSPACE '],
        },
      },
    ],
  }),
  etcdAlarmList: {
    messages: [
      {
        memberAlarms: [
          { memberId: own, alarm: EtcdMemberAlarm_AlarmType.CORRUPT },
          { memberId: 2n, alarm: EtcdMemberAlarm_AlarmType.NOSPACE },
        ],
      },
    ],
  },
};

const pool = new RsaKeyPool({ size: 0, modulusLength: 1024 });
export const now = (): Date => new Date();
export const identities = new ClientIdentities(now);
export const talos = new GrpcTalosMachines({
  identities,
  probeTimeoutMs: 30_000,
});
export const open: { close(): void }[] = [];
export let secrets: SecretsBundle;
export let foreign: SecretsBundle;

/** Creates the clusters' secrets, and closes what each test opened. */
export function useTalosMachines(): void {
  beforeAll(async () => {
    secrets = await generateSecretsBundle('1.13.9', pool, new Date());
    foreign = await generateSecretsBundle('1.13.9', pool, new Date());
  });
  afterEach(() => open.splice(0).forEach((o) => o.close()));
  afterAll(() => {
    talos.close();
    pool.close();
  });
}

export async function machine(options: FakeTalosOptions): Promise<FakeTalos> {
  const fake = await startFakeTalos(options);
  open.push(fake);
  return fake;
}
export const cluster = (
  answers: FakeTalosOptions['answers'] = configured,
  over: Partial<FakeTalosOptions> = {},
) => machine({ osCa: secrets.certs.os, answers, ...over });
export const target = (
  endpoint: string,
  role: 'control-plane' | 'worker' = 'worker',
  kubernetesEndpoint = '127.0.0.1:1',
) => ({
  talosEndpoint: endpoint,
  kubernetesEndpoint,
  role,
  secrets,
});
