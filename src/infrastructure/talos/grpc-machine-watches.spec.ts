import { EtcdMemberAlarm_AlarmType } from '../../generated/proto/talos/machine/machine';
import type { SecretsBundle } from '../../domain/machine-config/secrets/secrets-bundle';
import { generateSecretsBundle } from '../pki/generate-secrets-bundle';
import { RsaKeyPool } from '../pki/rsa-key-pool';
import { ClientIdentities } from './connection/client-identities';
import { resourceOf, startFakeTalos } from '../../../test/fakes/talos-server';
import { GrpcMachineWatches } from './grpc-machine-watches';

const { NONE, NOSPACE } = EtcdMemberAlarm_AlarmType;
const pool = new RsaKeyPool({ size: 0, modulusLength: 1024 });
let secrets: SecretsBundle;
beforeAll(async () => {
  secrets = await generateSecretsBundle('1.13.9', pool, new Date());
});
afterAll(() => pool.close());

test.each([
  { stage: 'running', ready: true, alarm: NONE, wholeCluster: true, well: true },
  { stage: 'running', ready: true, alarm: NOSPACE, wholeCluster: true, well: false },
  { stage: 'running', ready: true, alarm: NOSPACE, wholeCluster: false, well: true },
  { stage: 'running', ready: false, alarm: NONE, wholeCluster: true, well: false },
  { stage: 'rebooting', ready: true, alarm: NONE, wholeCluster: true, well: false },
  // Talos reports ready without static pod statuses, and no API server answers.
  { stage: 'running', ready: true, alarm: NONE, wholeCluster: true, hasPods: false, well: false },
])('stage $stage, ready $ready, alarm $alarm, alarm check $wholeCluster: healthy is $well', async (given) => {
  const { stage, ready, alarm, wholeCluster, hasPods = true, well } = given;
  const machine = await startFakeTalos({
    osCa: secrets.certs.os,
    answers: {
      'MachineStatuses.runtime.talos.dev': resourceOf(`stage: ${stage}\nstatus:\n    ready: ${ready}`),
      ...(hasPods && { 'StaticPodStatuses.kubernetes.talos.dev': resourceOf('phase: Running') }),
      etcdAlarmList: { messages: [{ memberAlarms: [{ memberId: 2n, alarm }] }] },
    },
  });
  const target = {
    talosEndpoint: machine.endpoint,
    kubernetesEndpoint: machine.endpoint,
    role: 'control-plane',
    secrets,
  } as const;
  const watch = await new GrpcMachineWatches(new ClientIdentities(() => new Date())).watch(target, {
    wholeCluster,
  });
  expect(await watch.isHealthy()).toBe(well);
  machine.close();
  expect(await watch.isHealthy()).toBe(false);
});

test.each([
  { free: 50n, hasFullDisk: false, passes: true },
  { free: 5n, hasFullDisk: false, passes: false },
  { free: 5n, hasFullDisk: true, passes: true },
  { free: 50n, hasFullDisk: true, passes: false },
  { free: undefined, hasFullDisk: true, passes: true },
])(
  'a worker with $free percent free, known to be full $hasFullDisk: the check passes is $passes',
  async ({ free, hasFullDisk, passes }) => {
    const stats = [
      { filesystem: 'sda4', mountedOn: '/var', size: 100n, available: free },
      { filesystem: 'loop0', mountedOn: '/', size: 100n, available: 0n },
    ];
    const machine = await startFakeTalos({
      osCa: secrets.certs.os,
      answers: {
        'MachineStatuses.runtime.talos.dev': resourceOf('stage: running\nstatus:\n    ready: true'),
        ...(free !== undefined && { mounts: { messages: [{ stats }] } }),
      },
    });
    const target = {
      talosEndpoint: machine.endpoint,
      kubernetesEndpoint: machine.endpoint,
      role: 'worker',
      secrets,
    } as const;
    const watches = new GrpcMachineWatches(new ClientIdentities(() => new Date()));
    const watch = await watches.watch(target, { wholeCluster: false, hasFullDisk });
    const result = await watch.isHealthy();
    machine.close();
    expect(result).toBe(passes);
  },
);
