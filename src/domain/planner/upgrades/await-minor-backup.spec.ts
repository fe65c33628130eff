import { A_SPEC, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { ago, LATE, living } from '../../../../test/support/a-running-control-plane';
import { allAt } from '../../kubernetes/components';
import { DAY_MS } from '../../shared/units';
import { planCluster } from '../plan-cluster';
import type { BackupView } from '../model/stored/backups';

const backedUp = (msAgo: number, more: Partial<BackupView> = {}): SnapshotBuilder =>
  living(3).with({ backup: { failures: 0, newest: { id: 'b', takenAt: ago(msAgo) }, ...more } });

const asked = (goal: string, msAgo = 60_000): Partial<BackupView> => ({
  askedAt: ago(msAgo),
  minorUpgrade: { goal, askedAt: ago(msAgo) },
});

const SPEC = { ...A_SPEC, features: { ...A_SPEC.features, backupIntervalSeconds: 3600 } };
const toTalos = (given: SnapshotBuilder, talosVersion = '1.14.2'): SnapshotBuilder =>
  given.with({ spec: { ...SPEC, talosVersion } });

function toKubernetes(given: SnapshotBuilder): SnapshotBuilder {
  const kubernetes = {
    versions: allAt('control-plane', A_SPEC.kubernetesVersion),
    images: { version: '1.37.0', at: LATE },
  };
  ['a', 'b', 'c'].forEach((name) => given.marked(name, { kubernetes }));
  return given.with({ spec: { ...SPEC, kubernetesVersion: '1.37.0' } });
}

const FAILED = {
  ...asked('Talos 1.14'),
  failures: 1,
  lastFailure: { at: LATE, message: 'the store is full' },
};

test.each<[string, SnapshotBuilder, string[]]>([
  [
    'of Talos asks for a backup, although one is fresh',
    toTalos(backedUp(1000)),
    ['minor-upgrade Talos 1.14'],
  ],
  [
    'asks for one although a clock that is ahead has dated the newest',
    toTalos(backedUp(-1000)),
    ['minor-upgrade Talos 1.14'],
  ],
  ['waits for that backup', toTalos(backedUp(90_000, asked('Talos 1.14'))), []],
  ['begins once it exists', toTalos(backedUp(1000, asked('Talos 1.14'))), ['UpgradeTalos']],
  [
    'asks again after a day',
    toTalos(backedUp(1000, asked('Talos 1.14', DAY_MS))),
    ['minor-upgrade Talos 1.14'],
  ],
  ['waits while the backup fails', toTalos(backedUp(90_000, FAILED)), []],
  [
    'goes on then if the user accepted that',
    toTalos(backedUp(90_000, FAILED)).with({ unprotectedUpgrade: true }),
    ['UpgradeTalos'],
  ],
  [
    'needs none for its second machine',
    toTalos(backedUp(1000)).seen('b', { talosVersion: '1.14.2' }),
    ['UpgradeTalos'],
  ],
  [
    'of a self-hosted cluster asks for one too',
    toTalos(backedUp(1000)).with({ managed: false }),
    ['minor-upgrade Talos 1.14'],
  ],
  [
    'of Kubernetes asks for its own after that of Talos',
    toKubernetes(backedUp(1000, asked('Talos 1.14'))),
    ['minor-upgrade Kubernetes 1.37'],
  ],
  [
    'of Kubernetes begins once it exists',
    toKubernetes(backedUp(1000, asked('Kubernetes 1.37'))),
    ['UpgradeComponent'],
  ],
])('a minor upgrade %s', (_, given, steps) => {
  const planned = planCluster(given.build()).steps;
  expect(
    planned.map((one) => (one.type === 'AskForBackup' ? `${one.occasion} ${one.goal}` : one.type)),
  ).toEqual(steps);
});

test('a patch upgrade begins with the fresh backup that it has', () => {
  expect(planCluster(toTalos(backedUp(1000), '1.13.10').build()).steps).toMatchObject([
    { type: 'UpgradeTalos' },
  ]);
});
