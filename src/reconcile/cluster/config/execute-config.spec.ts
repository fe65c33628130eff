/** What follows a config that fails on a running machine, from the step that sends it to the next plan. */
import { A_SPEC, T0 } from '../../../../test/support/a-cluster';
import { aDisk } from '../../../../test/support/a-disk';
import { aMachineRow, aSetRow, clusterRows } from '../../../../test/support/cluster-rows';
import { SETTINGS, stepTools } from '../../../../test/support/step-tools';
import { allAt } from '../../../domain/kubernetes/components';
import type { MachineFacts } from '../../../domain/machines/machine-facts';
import { configAccepted } from '../../../domain/planner/config/config-conditions';
import { planConfigRollout } from '../../../domain/planner/config/plan-config-rollout';
import { step, type ClusterStep } from '../../../domain/planner/model/cluster-step';
import { CONFIG_CHANGE_LIMIT_MS } from '../../../domain/planner/observe/changes/observe-config-change';
import type { ConfigMode, ConfigVerdict } from '../../ports/talos-machines';
import type { Lease } from '../../runtime/lease';
import type { ClusterRow, ClusterRows, MachineRow, PatchRow } from '../cluster-rows';
import { executeStep } from '../execute-step';
import { buildSnapshot } from '../observe/build-snapshot';
import { inputHash, machineConfigInput } from './machine-config-inputs';
import { planCluster } from '../../../domain/planner/plan-cluster';

const SET = aSetRow();
const patchOf = (name: string): PatchRow => ({
  name,
  weight: 100,
  origin: 'tenant',
  content: `machine: {nodeLabels: {patch: ${name}}}`,
});
const GOOD = clusterRows({
  cluster: { bootstrappedAt: T0, goodPatches: [patchOf('good')] },
  patches: [patchOf('good')],
});
const RUNNING: MachineFacts = {
  contact: 'configured',
  stage: 'running',
  talosVersion: A_SPEC.talosVersion,
  bootId: 'boot',
  ready: true,
  kubernetesReady: true,
};
const LIVE_CONFIG = 'version: v1alpha1\n';
const hashOf = (rows: ClusterRows, machine: MachineRow): string =>
  inputHash(machineConfigInput(rows, SET, machine, SETTINGS));

/** A control plane of one machine, which runs the good patch. */
class Rollout {
  machine = aMachineRow('a', { facts: RUNNING, configAppliedAt: T0 });
  cluster: ClusterRow;
  now = T0;
  live = LIVE_CONFIG;
  readonly sent: { readonly text: string; readonly mode: ConfigMode }[] = [];

  constructor(
    private readonly patch: string,
    private readonly answer: (mode: ConfigMode) => ConfigVerdict['outcome'],
    cluster: Partial<ClusterRow> = {},
  ) {
    this.cluster = { ...GOOD.cluster, ...cluster };
    this.change({ configHash: hashOf(GOOD, this.machine) });
  }

  get rows(): ClusterRows {
    return { ...GOOD, cluster: this.cluster, machines: [this.machine], patches: [patchOf(this.patch)] };
  }

  get snapshot(): ReturnType<typeof buildSnapshot> {
    return buildSnapshot(this.rows, SETTINGS, this.now);
  }

  /** As in the store, `undefined` keeps a field and `null` removes it. */
  change(values: { readonly [K in keyof MachineRow]?: MachineRow[K] | null | undefined }): void {
    const given = Object.entries<unknown>(values).filter(([, value]) => value !== undefined);
    const fields = Object.entries<unknown>({ ...this.machine, ...Object.fromEntries(given) });
    this.machine = aMachineRow('a', Object.fromEntries(fields.filter(([, value]) => value !== null)));
  }

  run(one: ClusterStep): Promise<void> {
    const tools = stepTools({
      now: () => this.now,
      talos: {
        readRunningImage: async () => ({ platform: 'metal', secureBoot: false, schematicId: '' }),
        listDisks: async () => [aDisk('vda')],
        readConfig: async () => this.live,
        applyConfig: async (_target, text, mode) => {
          this.sent.push({ text, mode });
          return { outcome: this.answer(mode), message: 'no' };
        },
      },
      store: {
        recordKubernetes: async () => undefined,
        recordConfig: async (_lease, _id, { configHash }) => this.change({ configHash }),
        changeMachine: async (_lease, _id, { configHash, configChange, configRejection }) =>
          this.change({ configHash, configChange, configRejection }),
        changeCluster: async (_lease, { revertedSets = {} }) => {
          this.cluster = { ...this.cluster, revertedSets };
        },
      },
    });
    return executeStep(tools, one, this.rows, {} as Lease);
  }

  /** Runs the follow-ups that the rollout plans, and returns their types. */
  async followUp(): Promise<string[]> {
    const { followUps = [] } = planConfigRollout(this.snapshot);
    for (const one of followUps) {
      await this.run(one);
    }
    return followUps.map(({ type }) => type);
  }
}

describe('a patch that Talos rejects', () => {
  const APPLY = step('ApplyConfig', 'a', '', { machineId: 'a', mode: 'live', verify: true });
  const NEW_MACHINE = aMachineRow('b', { facts: { contact: 'maintenance' } });
  const rejecting = (cluster?: Partial<ClusterRow>): Rollout => new Rollout('bad', () => 'rejected', cluster);

  test('does not go to a new machine, and stays reported as rejected', async () => {
    const rollout = rejecting();
    await rollout.run(APPLY);
    await rollout.followUp();
    expect(hashOf(rollout.rows, NEW_MACHINE)).toBe(hashOf(GOOD, NEW_MACHINE));
    expect(configAccepted(rollout.snapshot)).toMatchObject({
      reason: 'ConfigRejected',
      message: 'a rejected its config: no',
    });
    expect(planCluster(rollout.snapshot).stuck.map(({ waitsFor }) => waitsFor)).toEqual(['ConfigRejected']);
  });

  test('is sent again after a retry, and is withdrawn again if it still fails', async () => {
    const rollout = rejecting();
    await rollout.run(APPLY);
    await rollout.followUp();
    rollout.now = new Date(T0.getTime() + 1000);
    rollout.cluster = { ...rollout.cluster, upgradeRetriedAt: rollout.now };
    await rollout.run(APPLY);
    expect(rollout.sent.at(-1)?.text).toContain('patch: bad');
    expect(await rollout.followUp()).toEqual(['RevertPatches']);
  });

  test('stays halted if an earlier release recorded the rejection', async () => {
    const rollout = rejecting();
    rollout.change({
      configRejection: { hash: hashOf(rollout.rows, rollout.machine), message: 'no', at: T0 },
    });
    expect(await rollout.followUp()).toEqual([]);
    await rollout.run(APPLY);
    expect(await rollout.followUp()).toEqual([]);
  });

  test('stays in force on a machine with an older Talos, which may accept it after its upgrade, but not on a new one', async () => {
    const rollout = rejecting();
    rollout.change({ facts: { ...RUNNING, talosVersion: '1.12.0' }, history: { healthyAt: T0 } });
    await rollout.run(APPLY);
    const rejected = hashOf(rollout.rows, rollout.machine);
    expect([await rollout.followUp(), await rollout.followUp()]).toEqual([['RevertPatches'], []]);
    expect(hashOf(rollout.rows, rollout.machine)).toBe(rejected);
    expect(hashOf(rollout.rows, { ...rollout.machine, facts: { contact: 'maintenance' } })).not.toBe(
      rejected,
    );
  });
});

test('a machine whose API server stays down after konnectivity was turned on reboots into its previous config', async () => {
  const spec = { ...A_SPEC, features: { ...A_SPEC.features, konnectivity: true } };
  const rollout = new Rollout('good', (mode) => (mode === 'live' ? 'needs-reboot' : 'applied'), { spec });
  const fields = { machineId: 'a', version: A_SPEC.talosVersion, bootId: 'boot', forfeitLeadership: false };
  await rollout.run(step('RebootIntoConfig', 'a', '', fields));
  expect(rollout.sent.at(-1)?.text).toContain('konnectivity-server');

  rollout.now = new Date(T0.getTime() + CONFIG_CHANGE_LIMIT_MS);
  rollout.change({ facts: { ...RUNNING, bootId: 'next', kubernetesReady: false }, factsAt: rollout.now });
  expect(await rollout.followUp()).toEqual(['RollBackConfig']);
  expect(rollout.sent.at(-1)).toEqual({ text: LIVE_CONFIG, mode: 'reboot' });
  expect(rollout.machine.configChange).toMatchObject({ sentAt: rollout.now, undoesSentAt: T0.toISOString() });
});

const VERSION = A_SPEC.kubernetesVersion;
const UNACKNOWLEDGED = { sentAt: new Date(T0.getTime() + 1) };

test.each([
  ['can be rolled back during a Kubernetes upgrade', {}, VERSION, true],
  [
    'can be rolled back after a Kubernetes upgrade has halted',
    { failure: 'ComponentTimedOut' },
    VERSION,
    true,
  ],
  [
    'can be rolled back after a refused Kubernetes upgrade',
    { ...UNACKNOWLEDGED, failure: 'ComponentRefused' },
    VERSION,
    true,
  ],
  ['is not rolled back if it repeats an unacknowledged Kubernetes upgrade', UNACKNOWLEDGED, VERSION, false],
  ['is not rolled back to an older Kubernetes', {}, '1.30.0', false],
] as const)('a config %s', async (_, more, liveVersion, expected) => {
  const apply = step('ApplyConfig', 'a', '', { machineId: 'a', mode: 'live', verify: true });
  const good = new Rollout('good', () => 'applied');
  await good.run(apply);
  const rollout = new Rollout('new', () => 'applied');
  rollout.live = (good.sent[0]?.text ?? '').replace(
    `kube-apiserver:v${VERSION}`,
    `kube-apiserver:v${liveVersion}`,
  );
  const sent = { component: 'apiServer', target: VERSION, sentAt: T0, ...more } as const;
  rollout.change({ kubernetes: { versions: allAt('control-plane', VERSION), sent } });
  await rollout.run(apply);
  expect(rollout.machine.configChange?.previous !== undefined).toBe(expected);
});

test('a config is cleared of a crash if the machine stays unhealthy with its previous config', async () => {
  const rollout = new Rollout('new', () => 'applied');
  await rollout.run(step('ApplyConfig', 'a', '', { machineId: 'a', mode: 'live', verify: true }));
  await rollout.run(step('RollBackConfig', 'a', 'kube-apiserver keeps crashing', { machineId: 'a' }));
  await rollout.run(step('EndConfigChange', 'a', '', { machineId: 'a', curedNothing: true }));
  expect(rollout.machine.configRejection).toMatchObject({ rolledBack: true, curedNothing: true });
});

test.each([
  ['leases', 9, true],
  ['leases', 10, undefined],
  ['drains', 9, undefined],
] as const)(
  'a rollback with a webhook on %s, %d minutes after a kill of konnectivity, records duringKills as %s',
  async (blocked, minutes, expected) => {
    const rollout = new Rollout('new', () => 'applied');
    await rollout.run(step('ApplyConfig', 'a', '', { machineId: 'a', mode: 'live', verify: true }));
    rollout.now = new Date(T0.getTime() + minutes * 60_000);
    rollout.change({
      facts: { ...RUNNING, blockingWebhooks: [{ configuration: 'policy', blocks: [blocked] }] },
      history: { konnectivityKilledAt: T0 },
    });
    await rollout.run(step('RollBackConfig', 'a', 'the scheduler is not ready', { machineId: 'a' }));
    const { rolledBack, duringKills } = rollout.machine.configRejection ?? {};
    expect([rolledBack, duringKills]).toEqual([true, expected]);
  },
);
