import { A_SPEC } from '../../../../test/support/a-cluster';
import { living } from '../../../../test/support/a-running-control-plane';
import { holdForQuota } from './hold-for-quota';

const GIB = 2 ** 30;

test.each([
  { quota: 2, holds: true },
  { quota: 4, holds: false },
])(
  'with 3 GiB in etcd, a resize that only sets the quota to $quota GiB is held: $holds',
  ({ quota, holds }) => {
    const tier = {
      machines: 1,
      shape: { cpus: 4, memoryBytes: 8 * GIB, diskBytes: 40 * GIB },
      etcdQuotaBytes: quota * GIB,
    } as const;
    const source = { kind: 'managed', provider: 'default', size: 'custom', tier } as const;
    const etcd = {
      memberId: 'a',
      leaderId: 'a',
      members: [],
      isLearner: false,
      alarms: [],
      usedBytes: 3 * GIB,
    };
    const cluster = living(1)
      .with({ spec: { ...A_SPEC, controlPlane: { ...A_SPEC.controlPlane, source } } })
      .seen('a', { etcd })
      .marked('a', { desiredConfigHash: 'next' });
    expect(holdForQuota(cluster.build()).holds !== undefined).toBe(holds);
  },
);
