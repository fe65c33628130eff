import { A_SPEC, later, T0 } from '../../../../test/support/a-cluster';
import { aMachineRow, aSetRow, clusterRows } from '../../../../test/support/cluster-rows';
import { stepTools } from '../../../../test/support/step-tools';
import { INSTALLER_RUN_MS, type InstallerRun } from '../../../domain/machines/installer-run';
import type { ClusterStep } from '../../../domain/planner/model/cluster-step';
import { DomainError } from '../../../domain/shared/errors';
import type { InstallerEnd, TalosUpgrade } from '../../ports/talos-machines';
import type { Lease } from '../../runtime/lease';
import { executeStep } from '../execute-step';
import type { StepTools } from '../step-tools';
import type { ClusterRow, ClusterRows, MachineRow } from '../cluster-rows';

const OLD = '1.13.0';
const NEW = A_SPEC.talosVersion;
const UPGRADE = { type: 'UpgradeTalos', machineId: 'm', from: OLD, to: NEW, bootId: 'boot' } as const;
const REPLACE_IMAGE = {
  type: 'ReplaceImage',
  machineId: 'm',
  from: OLD,
  to: NEW,
  schematicId: 'other',
} as const;
const INSTALLED: InstallerRun = { bootId: 'boot', version: NEW, startedAt: T0, state: 'finished' };
const ABORTED: Partial<ClusterRow> = {
  upgradeHold: {
    kind: 'aborted',
    by: 'ada',
    at: T0,
    reason: 'wrong version',
    talosVersion: NEW,
    kubernetesVersion: A_SPEC.kubernetesVersion,
  },
};

/** A worker with Talos 1.13, and its stored row. Its reboot calls are lost, so it stays in one boot. */
class Worker {
  bootId = 'boot';
  now = T0;
  /** Undefined if the call is interrupted. */
  installerEnd: InstallerEnd | undefined = 'finished';
  imageStore: string | undefined;
  readonly happened: string[] = [];
  row: MachineRow;
  /** What a command changes while the installer runs. */
  changedMeanwhile: Partial<ClusterRow> = {};

  constructor(
    row: Partial<MachineRow> = {},
    private readonly cluster: Partial<ClusterRow> = {},
  ) {
    this.row = aMachineRow('m', {
      facts: { contact: 'configured', talosVersion: OLD, bootId: 'boot' },
      ...row,
    });
  }

  private rows(change: Partial<ClusterRow> = {}): ClusterRows {
    const sets = [aSetRow({ name: 'pool', role: 'worker' })];
    return clusterRows({ cluster: { ...this.cluster, ...change }, sets, machines: [this.row] });
  }

  async run(step: object): Promise<void> {
    await executeStep(this.tools(), step as ClusterStep, this.rows(), {} as Lease).catch((error: unknown) => {
      if (!(error instanceof DomainError)) {
        throw error;
      }
      this.happened.push(error.code);
    });
  }

  private async upgrade({ installer, imageStore, beforeReboot }: TalosUpgrade): Promise<void> {
    this.imageStore = imageStore;
    if (!installer.hasRun(this.bootId)) {
      const end = await installer.begin(this.bootId);
      this.happened.push('installer');
      if (this.installerEnd === undefined) {
        throw new DomainError('unavailable', 'MACHINE_UNREACHABLE', 'the connection was lost');
      }
      await end(this.installerEnd);
      if (this.installerEnd !== 'finished') {
        throw new DomainError('refused', 'INSTALLER_FAILED', 'the installer exited with code 1');
      }
    }
    await beforeReboot?.();
    this.happened.push('reboot');
  }

  private tools(): StepTools {
    const change = async (values: Partial<MachineRow>): Promise<void> => {
      this.row = { ...this.row, ...values };
    };
    return stepTools({
      now: () => this.now,
      settings: { imageFactory: 'factory.test' },
      store: {
        changeMachine: (_lease, _id, values) =>
          change(Object.fromEntries(Object.entries(values).map(([key, value]) => [key, value ?? undefined]))),
        load: async () => this.rows(this.changedMeanwhile),
        recordUpgradeStart: (_lease, _cluster, _id, upgrade) => change({ upgrade }),
        recordUpgradeEnd: (_lease, _id, failure) =>
          change({ upgrade: failure && this.row.upgrade ? { ...this.row.upgrade, failure } : undefined }),
        recordRepair: (_lease, _machine, repair) => change({ repair }),
        recordEvent: async (_lease, { type, message }) => void this.happened.push(`${type}: ${message}`),
      },
      talos: {
        readRunningImage: async () => ({ platform: 'metal', secureBoot: false, schematicId: '' }),
        upgrade: (_target, call) => this.upgrade(call),
        reboot: async () => void this.happened.push('reboot'),
        restartKubelet: async () => void this.happened.push('kubelet'),
      },
    });
  }
}

describe.each([
  ['an upgrade', UPGRADE],
  ["the replacement of a disk's image", REPLACE_IMAGE],
])('%s that is repeated in the same boot', (_what, step) => {
  test.each<[string, InstallerEnd | undefined, number]>([
    ['only reboots after an installer that finished', 'finished', 1],
    ['only reboots after an installer whose call was interrupted', undefined, 1],
    ['only reboots after an installer that failed after the switch of slots', 'failed', 1],
    ['runs the installer again after one that failed before the switch of slots', 'unchanged', 2],
  ])('%s', async (_how, installerEnd, runs) => {
    const worker = Object.assign(new Worker(), { installerEnd });
    await worker.run(step);
    await Object.assign(worker, { installerEnd: 'finished', now: later(INSTALLER_RUN_MS) }).run(step);
    expect(worker.happened.filter((one) => one === 'installer')).toHaveLength(runs);
    expect(worker.happened.at(-1)).toBe('reboot');
  });

  test('does not reboot while an interrupted installer may still run', async () => {
    const worker = new Worker({ installerRun: { ...INSTALLED, state: 'started' } });
    await Object.assign(worker, { now: later(INSTALLER_RUN_MS - 1) }).run(step);
    expect(worker.happened).not.toContain('installer');
    expect(worker.happened).not.toContain('reboot');
  });
});

test.each([
  ['a configured machine', 'disk', UPGRADE, true],
  ['a machine whose CRI is unhealthy', 'memory', UPGRADE, false],
  ['a machine in maintenance mode', 'memory', REPLACE_IMAGE, true],
] as const)('%s pulls its installer to its %s', async (_what, store, step, healthy) => {
  const services = { cri: { state: 'Running', healthy } };
  const worker = new Worker({
    facts: { contact: 'configured', talosVersion: OLD, bootId: 'boot', services },
  });
  await worker.run(step);
  expect(worker.imageStore).toBe(store);
});

test('an upgrade in a later boot runs the installer again, and notes that the last end was not seen', async () => {
  const worker = new Worker({ installerRun: { ...INSTALLED, bootId: 'earlier', state: 'started' } });
  await worker.run(UPGRADE);
  expect(worker.happened).toEqual(['installer', 'reboot']);
  expect(worker.row.installerRun).toEqual({ ...INSTALLED, isRepeat: true });
});

test('an upgrade of a machine that has rebooted since its probe does nothing, and leaves no record', async () => {
  const worker = Object.assign(new Worker(), { bootId: 'next' });
  await worker.run(UPGRADE);
  expect(worker.happened).toEqual(['MACHINE_REBOOTED']);
  expect(worker.row).toMatchObject({ upgrade: undefined, installerRun: undefined });
});

test.each([
  ['is ended as lost', [{ type: 'EndUpgrade', machineId: 'm', failure: null }, UPGRADE]],
  ['is retried twice', [UPGRADE, UPGRADE]],
])('an upgrade whose installer began in this boot, and that %s, runs no second one', async (_how, steps) => {
  const sentAt = later(-INSTALLER_RUN_MS);
  const worker = new Worker({
    upgrade: { kind: 'upgrade', target: NEW, bootId: 'boot', sentAt },
    installerRun: { ...INSTALLED, state: 'started', startedAt: sentAt },
  });
  for (const step of steps) {
    await worker.run(step);
  }
  expect(new Set(worker.happened)).toEqual(new Set(['reboot']));
});

describe('with an installed image', () => {
  const warning = (version: string, why = ''): string =>
    `Warning: m has Talos ${version} installed, and starts it at its next reboot${why}`;
  const repair = (action: string): object => ({ type: 'RepairMachine', machineId: 'm', action });

  test.each<[string, Partial<ClusterRow>, string, object, string[]]>([
    ["the upgrade's own reboot gets no warning", {}, NEW, UPGRADE, ['reboot']],
    ['a restart of the kubelet gets no warning', ABORTED, NEW, repair('RestartKubelet'), ['kubelet']],
    ["a repair's reboot follows a warning", {}, NEW, repair('Reboot'), [warning(NEW), 'reboot']],
    [
      'a power cycle after an abort follows a warning that names the abort',
      ABORTED,
      NEW,
      repair('PowerCycle'),
      [warning(NEW, ', although the upgrade was aborted')],
    ],
    [
      "an upgrade's reboot into an earlier target follows a warning",
      {},
      '1.13.1',
      { ...UPGRADE, to: '1.13.1' },
      [warning('1.13.1', ', although the cluster no longer asks for that image'), 'reboot'],
    ],
  ])('%s', async (_what, cluster, version, step, happened) => {
    const worker = new Worker({ installerRun: { ...INSTALLED, version } }, cluster);
    await worker.run(step);
    expect(worker.happened).toEqual(happened);
  });
});

test.each([
  ['an abort', ABORTED],
  ['a withdrawal', { isTalosWithdrawn: true }],
] as const)('%s while the installer runs stops the reboot into its image', async (_what, change) => {
  const worker = new Worker();
  worker.changedMeanwhile = change;
  await worker.run(UPGRADE);
  expect(worker.happened).toEqual(['installer', 'SPEC_CHANGED']);
  expect(worker.row).toMatchObject({ upgrade: undefined, installerRun: INSTALLED });
});
