import { needsDeletionWaiver, type DeletedCluster } from './needs-deletion-waiver';

const RUNNING: DeletedCluster = {
  spec: { features: { backupIntervalSeconds: 3600 } },
  bootstrappedAt: new Date(0),
  backup: null,
  conditions: [],
  verdict: { reason: 'Serving' },
};

test.each<[string, boolean, Partial<DeletedCluster>]>([
  ['serves', false, {}],
  ['has lost its quorum', true, { verdict: { reason: 'QuorumLost' } }],
  ['has no API server', true, { verdict: { reason: 'ApiDown' } }],
  ['has missed two backups', true, { conditions: [{ reason: 'BackupMissed' }] }],
])('for a cluster without a backup that %s, the need for a waiver is %s', (_, expected, change) => {
  expect(needsDeletionWaiver({ ...RUNNING, ...change })).toBe(expected);
});
