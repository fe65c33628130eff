import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import { expectsBackup } from './upgrade-backup';

const lastFailure = { at: '', message: '' };
const missed = {
  type: 'BackedUp',
  status: 'False',
  reason: 'BackupMissed',
  message: '',
  lastTransitionTime: '',
} as const;

test.each([
  ['a new cluster', true, {}, 3600, '/backups'],
  ['a cluster without scheduled backups', false, {}, 0, '/backups'],
  ['an installation without a backup store', false, {}, 3600, undefined],
  ['a first backup that has failed', false, { backup: { lastFailure } }, 3600, '/backups'],
  ['a first backup that is overdue', false, { conditions: [missed] }, 3600, '/backups'],
  [
    'a failure after a backup',
    true,
    { backup: { lastFailure, newest: { id: '', takenAt: '' } } },
    3600,
    undefined,
  ],
])(
  'for %s, that an upgrade can expect a backup is %s',
  (_title, expected, cluster, backupIntervalSeconds, dir) => {
    const features = { backupIntervalSeconds } as ClusterSpec['features'];
    const store = { BACKUP_DIR: dir, BACKUP_BUCKET: undefined };
    expect(expectsBackup({ backup: null, conditions: [], ...cluster }, { features }, store)).toBe(expected);
  },
);
