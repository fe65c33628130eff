import { A_SPEC, T0 } from '../../../../test/support/a-cluster';
import { withFailedRelease } from '../../../../test/support/a-failed-change';
import { aMachineRow, aSetRow, clusterRows } from '../../../../test/support/cluster-rows';
import { SETTINGS } from '../../../../test/support/step-tools';
import type { MachineRow } from '../cluster-rows';
import { machineConfigInput } from './machine-config-inputs';
import { hasWorkedWithConfig, hasWorkingRelease, talosVersionFor } from './successor-inputs';

const WORKING = '1.13.8';
const TARGET = A_SPEC.talosVersion;
const { cluster } = clusterRows({ cluster: { workingRelease: WORKING } });
const configured = (talosVersion: string, more: Partial<MachineRow> = {}): Partial<MachineRow> => ({
  configAppliedAt: T0,
  facts: { contact: 'configured', talosVersion },
  ...more,
});

const UNREACHABLE = { configAppliedAt: T0, facts: { contact: 'unreachable' } } as const;
const FAILED = {
  kind: 'upgrade',
  target: TARGET,
  sentAt: T0,
  bootId: 'boot',
  failure: 'RolledBack',
} as const;

test.each([
  ['a new machine', WORKING, true, {}],
  [
    'a machine that a restore has wiped',
    WORKING,
    true,
    { configAppliedAt: T0, facts: { contact: 'maintenance' } },
  ],
  [
    'a member that joined while the upgrade waited',
    WORKING,
    true,
    configured(WORKING, { awaitedTalos: TARGET }),
  ],
  ['that member after its upgrade', TARGET, false, configured(TARGET, { awaitedTalos: TARGET })],
  [
    'a member that joined while an earlier upgrade waited',
    WORKING,
    false,
    configured(WORKING, { awaitedTalos: WORKING }),
  ],
  ['an older member', WORKING, false, configured(WORKING)],
  ['that member while it does not answer', WORKING, false, { ...UNREACHABLE, configTalos: WORKING }],
  ['a member that came with an older release', TARGET, false, configured(WORKING, { configTalos: TARGET })],
  [
    'that member after its upgrade has failed',
    WORKING,
    false,
    configured(WORKING, { configTalos: TARGET, upgrade: FAILED }),
  ],
  ['a member that came with a newer release', TARGET, false, configured('1.14.0')],
] satisfies [string, string, boolean, Partial<MachineRow>][])(
  'the config of %s is for Talos %s',
  (_, version, hasJoinedWithIt, values) => {
    const machine = aMachineRow('a', values);
    expect(talosVersionFor(cluster, 'control-plane', machine)).toBe(version);
    expect(hasWorkingRelease(cluster, 'control-plane', machine)).toBe(hasJoinedWithIt);
  },
);

test.each([
  [1, true],
  [2, false],
])(
  'whether a healthy machine has worked with its config after %i crashes of a component',
  (crashes, expected) => {
    const history = { healthyAt: T0, runs: { 'kube-scheduler': { changedAt: T0, crashes } } };
    expect(hasWorkedWithConfig(aMachineRow('a', configured(TARGET, { history })))).toBe(expected);
  },
);

test("a new worker gets the template's release until that has failed", () => {
  const versions = [cluster, { ...cluster, ...withFailedRelease() }].map((one) =>
    talosVersionFor(one, 'worker', aMachineRow('w')),
  );
  expect(versions).toEqual([TARGET, WORKING]);
});

test('a machine that joins before an upgrade to Talos 1.14 already has the renamed node mask flag', () => {
  const content = "cluster: {controllerManager: {extraArgs: {node-cidr-mask-size: '25'}}}";
  const rows = clusterRows({
    cluster: { workingRelease: WORKING, spec: { ...A_SPEC, talosVersion: '1.14.0' } },
    patches: [{ name: 'mask', weight: 100, origin: 'tenant', content }],
  });
  expect(machineConfigInput(rows, aSetRow(), aMachineRow('a'), SETTINGS)).toMatchObject({
    talosVersion: WORKING,
    renamesNodeMask: true,
  });
});
