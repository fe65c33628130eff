import { allAt } from '../../../domain/kubernetes/components';
import type { ClusterRows, MachineRow } from '../cluster-rows';
import { kubernetesOf } from './machine-kubernetes';

const kubernetes = { versions: allAt('control-plane', '1.35.2') };

test.each([
  ['the desired version when no machine has a config', {}, '1.36.3'],
  ['the older version that another machine was sent', { kubernetes }, '1.35.2'],
  [
    'the desired version when the other machine rejected its config',
    { kubernetes, configRejection: {} },
    '1.36.3',
  ],
])('before bootstrap, a machine gets %s', (_, other, version) => {
  const rows = {
    cluster: { spec: { kubernetesVersion: '1.36.3' } },
    machines: [other],
  } as unknown as ClusterRows;
  expect(kubernetesOf(rows, 'worker', {} as MachineRow).versions).toEqual({ kubelet: version });
});
