import { A_SPEC, T0 } from '../../../../test/support/a-cluster';
import { clusterRows } from '../../../../test/support/cluster-rows';
import { withWorkingRelease } from './read-working-release';

const BACKUPS: Record<string, string> = { newest: '1.35.3', chosen: '1.35.2' };
const tx = {
  etcdBackup: {
    findUnique: ({ where }: { where: { id: string } }) =>
      Promise.resolve({ kubernetesVersion: BACKUPS[where.id] }),
  },
} as unknown as Parameters<typeof withWorkingRelease>[0];

const lost = clusterRows({
  cluster: {
    spec: { ...A_SPEC, kubernetesVersion: '1.36.3' },
    backup: { failures: 0, newest: { id: 'newest', takenAt: T0 } },
  },
});
const restoring = (clusterId: string): object => ({ restore: { clusterId, backupId: 'chosen' } });

test.each([
  ['before its rebuild', {}, '1.35.3'],
  ['in a restore', restoring(lost.cluster.id), '1.35.2'],
  ["in a restore of another cluster's backup", restoring('other'), undefined],
])('the Kubernetes version of a control plane without machines, %s', async (_, values, version) => {
  const { lostKubernetes } = await withWorkingRelease(tx, {
    ...lost,
    cluster: { ...lost.cluster, ...values },
  });
  expect(lostKubernetes?.apiServer).toBe(version);
});
