import { A_SPEC, T0 } from '../../../../test/support/a-cluster';
import { aMachineRow, clusterRows } from '../../../../test/support/cluster-rows';
import { allAt } from '../../../domain/kubernetes/components';
import { kubernetesOf } from './machine-kubernetes';

const kubernetes = { versions: allAt('control-plane', '1.35.2') };

test.each([
  ['the desired version when no machine has a config', {}, '1.36.3'],
  ['the older version that another machine was sent', { kubernetes }, '1.35.2'],
  [
    'the desired version when the other machine rejected its config',
    { kubernetes, configRejection: { hash: 'hash', at: T0, message: 'invalid' } },
    '1.36.3',
  ],
])('before bootstrap, a machine gets %s', (_, other, version) => {
  const rows = clusterRows({
    cluster: { spec: { ...A_SPEC, kubernetesVersion: '1.36.3' } },
    machines: [aMachineRow('other', other)],
  });
  expect(kubernetesOf(rows, 'worker', aMachineRow('new')).versions).toEqual({ kubelet: version });
});

const lost = aMachineRow('lost', { kubernetes, gone: true });
const live = aMachineRow('live', { kubernetes: { versions: allAt('control-plane', '1.36.1') } });

test.each([
  ['the version of the API server that runs', { machines: [lost, live] }, '1.36.1'],
  ['the version of a control plane that is lost', { machines: [lost] }, '1.35.2'],
  [
    'the version of the backup, once the lost machines are forgotten',
    { lostKubernetes: { apiServer: '1.35.2' } },
    '1.35.2',
  ],
  ['the desired version if no other is known', {}, '1.36.3'],
])('a worker that joins gets %s', (_, known, version) => {
  const rows = clusterRows({
    cluster: { spec: { ...A_SPEC, kubernetesVersion: '1.36.3' }, bootstrappedAt: T0 },
  });
  expect(kubernetesOf({ ...rows, ...known }, 'worker', aMachineRow('new')).versions).toEqual({
    kubelet: version,
  });
});
