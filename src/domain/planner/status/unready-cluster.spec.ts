import { aCluster, T0 } from '../../../../test/support/a-cluster';
import { describeUnready } from '../../machines/describe-unready';
import { planCluster } from '../plan-cluster';

const down = () => aCluster(1).with({ bootstrappedAt: T0, wasReady: true }).machine('a', 'down');

test('with every machine unreachable, no condition about the machines is true', () => {
  const types = ['TalosUpToDate', 'KubernetesUpToDate', 'ConfigUpToDate', 'MachinesHealthy'];
  const found = planCluster(down().build()).conditions.filter(({ type }) => types.includes(type));
  expect(found.map(({ status }) => status)).toEqual(types.map(() => 'Unknown'));
});

test.each([
  ['token:ada', 0, 'Updating'],
  ['token:ada', 20, 'Degraded'],
  ['platform', 0, 'Degraded'],
])('a restore that %s began %i minutes ago makes the cluster %s', (by, minutes, state) => {
  const at = new Date(T0.getTime() - minutes * 60_000);
  const restore = {
    by,
    at,
    reason: '',
    backupId: 'b',
    clusterId: 'c',
    takenAt: at,
    begunAt: at,
    formerNodes: [],
  };
  expect(planCluster(down().with({ restore }).build()).state).toBe(state);
});

const CRASHING = {
  'kube-scheduler': { id: '', restarts: 9, waiting: 'CrashLoopBackOff', backOffSeconds: 160 },
};
const REBOOTED = { 'kube-scheduler': { ...CRASHING['kube-scheduler'], backOffSeconds: 40 } };

test.each([
  [{ unmetConditions: ['staticPods', 'nodeReady'] }, 'waiting for the control-plane pods and the node'],
  [
    { apiServerRejectsFlags: true, apiServerError: 'no such gate' },
    'kube-apiserver keeps crashing: no such gate',
  ],
  [
    { containers: CRASHING, kubernetesReady: true },
    'kube-scheduler keeps crashing; see quorate cluster logs',
  ],
  [
    { containers: REBOOTED, kubernetesReady: true, unmetConditions: ['staticPods'] },
    'waiting for the control-plane pods',
  ],
  [{ containers: CRASHING, kubernetesReady: false }, undefined],
  [
    { services: { kubelet: { state: 'Waiting', healthy: false } }, unmetConditions: ['services'] },
    'its kubelet service is not healthy',
  ],
  [{ services: { etcd: { state: 'Failed', healthy: 'unknown' } } }, 'its etcd service has failed'],
  [
    { services: { kubelet: { state: 'Waiting', healthy: 'unknown' } }, unmetConditions: ['services'] },
    'waiting for its services',
  ],
] as const)('a machine with the facts %j is explained as %s', (facts, expected) => {
  expect(describeUnready({ contact: 'configured', ...facts })).toBe(expected);
});

test.each([
  ['1.13.9', /UDP 123$/],
  ['1.14.7', /UDP 123, and TCP 4460/],
])('on Talos %s, a machine whose services wait for the time is told the ports %s', (talosVersion, ports) => {
  const services = { etcd: { state: 'Waiting', healthy: false } };
  const unmetConditions = ['time', 'services'];
  expect(describeUnready({ contact: 'configured', talosVersion, services, unmetConditions })).toMatch(ports);
});
