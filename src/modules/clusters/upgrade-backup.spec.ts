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
  ['a new cluster', true, {}, 3600, true],
  ['a cluster without scheduled backups', false, {}, 0, true],
  ['an installation without a backup store', false, {}, 3600, false],
  ['a first backup that has failed', false, { backup: { lastFailure } }, 3600, true],
  ['a first backup that is overdue', false, { conditions: [missed] }, 3600, true],
  [
    'a failure after a backup',
    true,
    { backup: { lastFailure, newest: { id: '', takenAt: '' } } },
    3600,
    false,
  ],
])(
  'for %s, that an upgrade can expect a backup is %s',
  (_title, expected, cluster, backupIntervalSeconds, store) => {
    const features = { backupIntervalSeconds } as ClusterSpec['features'];
    expect(expectsBackup({ backup: null, conditions: [], ...cluster }, { features }, store)).toBe(expected);
  },
);
