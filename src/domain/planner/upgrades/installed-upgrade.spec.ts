import { A_SPEC, aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { INSTALLER_RUN_MS, type InstallerRun } from '../../machines/installer-run';
import { previewInstalledImage } from '../../preview/preview-installed-image';
import type { ClusterPlan } from '../model/cluster-plan';
import { planCluster } from '../plan-cluster';
import { UPGRADE_LOST_MS } from './plan-talos-upgrade';
import type { SentUpgrade } from '../model/stored/machine-upgrade';

const OLD = '1.13.0';
const NEW = A_SPEC.talosVersion;
const HOLD = { by: 'ada', at: T0, reason: 'wrong version' };
const ABORT = {
  ...HOLD,
  kind: 'aborted',
  talosVersion: NEW,
  kubernetesVersion: A_SPEC.kubernetesVersion,
} as const;

/** Three members, of which `b` runs the old version in the boot `boot`. */
const behind = (): SnapshotBuilder =>
  aCluster(3)
    .with({ bootstrappedAt: T0, wasReady: true })
    .machine('a', 'ready')
    .machine('b', 'ready')
    .machine('c', 'ready')
    .seen('b', { talosVersion: OLD, bootId: 'boot' });

const installed = (over: Partial<InstallerRun> = {}): SnapshotBuilder =>
  behind().marked('b', {
    installerRun: { bootId: 'boot', version: NEW, startedAt: T0, state: 'finished', ...over },
  });

const sent = (agoMs: number): SentUpgrade => ({
  kind: 'upgrade',
  target: NEW,
  bootId: 'boot',
  sentAt: later(-agoMs),
});
const planOf = (given: SnapshotBuilder): ClusterPlan => planCluster(given.build());
const messageOf = (given: SnapshotBuilder): string | undefined =>
  planOf(given).conditions.find(({ type }) => type === 'TalosUpToDate')?.message;

test.each<[string, SnapshotBuilder, object]>([
  ['the target', installed(), { to: NEW }],
  ['an earlier target', installed({ version: '1.13.1', state: 'failed' }), { to: '1.13.1' }],
  [
    'an earlier schematic',
    installed({ schematicId: 'x', state: 'failed' }).marked('b', { wantedSchematic: 'y' }),
    { schematicId: 'x' },
  ],
])('a machine that may have installed %s in this boot is rebooted', (_what, given, image) => {
  const because = expect.stringContaining('whose installer has already run');
  expect(planOf(given).steps).toMatchObject([{ type: 'UpgradeTalos', disruptive: true, because, ...image }]);
});

test('a machine that installed an earlier target in an earlier boot is upgraded to the current target', () => {
  const given = installed({ version: '1.13.1', bootId: 'earlier' });
  expect(planOf(given).steps).toMatchObject([{ type: 'UpgradeTalos', to: NEW }]);
  expect(messageOf(given)).not.toContain('reboot');
});

test.each<[string, SnapshotBuilder]>([
  ['another member is not ready', installed().seen('c', { kubernetesReady: false })],
  ['release 0.8.0 has aborted the upgrade', installed().with({ upgradeHold: ABORT })],
  ['the cluster is paused', installed().with({ pause: HOLD })],
  ['the platform is frozen', installed().with({ freeze: HOLD })],
])('the reboot into an installed image waits while %s, and the status shows it', (_what, given) => {
  const { steps, machines } = planOf(given);
  expect(steps).toEqual([]);
  expect(messageOf(given)).toMatch(/b has Talos \S+ installed, and starts it at its next reboot/);
  const marked = machines.filter(({ conditions }) =>
    conditions.some(({ type }) => type === 'UpgradeInstalled'),
  );
  expect(marked.map(({ name }) => name)).toEqual(['b']);
});

test('a machine that may have installed a newer version than the target is not rebooted', () => {
  const given = installed({ version: '1.14.0', state: 'failed' });
  expect(planOf(given).steps).toEqual([]);
  expect(messageOf(given)).toContain('b may start Talos 1.14.0 at its next reboot');
});

test.each([
  [INSTALLER_RUN_MS - 1, []],
  [INSTALLER_RUN_MS, ['EndUpgrade']],
])('an upgrade whose installer was interrupted and began %i ms ago gets the steps %j', (agoMs, types) => {
  const upgrade = sent(agoMs);
  const given = installed({ state: 'started', startedAt: later(-agoMs) }).marked('b', { upgrade });
  expect(planOf(given).steps.map(({ type }) => type)).toEqual(types);
});

test.each<[string, Partial<InstallerRun>, string | null]>([
  ['finished halts the upgrade', {}, 'RolledBack'],
  ['was interrupted does not halt the upgrade', { state: 'started' }, null],
  [
    'was interrupted for the second time halts the upgrade',
    { state: 'started', isRepeat: true },
    'RolledBack',
  ],
])('the return of the old version after an installer that %s', (_what, run, failure) => {
  const upgrade = sent(UPGRADE_LOST_MS);
  const given = installed(run).marked('b', { upgrade }).seen('b', { bootId: 'next' });
  expect(planOf(given).steps).toMatchObject([{ type: 'EndUpgrade', failure }]);
});

test.each([
  ['reboot', 1],
  ['power-cycle', 1],
  ['restart-kubelet', 0],
] as const)('after an abort, the preview of the request %s has %i warnings', (action, count) => {
  const what = expect.stringContaining('although the upgrade was aborted');
  const preview = previewInstalledImage(installed().with({ upgradeHold: ABORT }).build(), 'b', action);
  expect(preview).toEqual(Array(count).fill({ what, destructive: true }));
});
