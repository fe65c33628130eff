import { allAt } from '../../../domain/kubernetes/components';
import type { ClusterRows, MachineRow } from '../cluster-rows';
import { kubernetesOf } from './machine-kubernetes';

const kubernetes = { versions: allAt('control-plane', '1.35.2') };

test.each([
  ['no machine has a config', {}, '1.36.3'],
  ['another was sent an older version', { kubernetes }, '1.35.2'],
  ['the other rejected that config', { kubernetes, configRejection: {} }, '1.36.3'],
])('before bootstrap, when %s', (_, other, version) => {
  const rows = {
    cluster: { spec: { kubernetesVersion: '1.36.3' } },
    machines: [other],
  } as unknown as ClusterRows;
  expect(kubernetesOf(rows, 'worker', {} as MachineRow).versions).toEqual({ kubelet: version });
});
