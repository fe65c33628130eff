import { A_SPEC, T0 } from '../../../../test/support/a-cluster';
import { withFailedRelease } from '../../../../test/support/a-failed-change';
import { aMachineRow, aSetRow, clusterRows } from '../../../../test/support/cluster-rows';
import { SETTINGS } from '../../../../test/support/step-tools';
import type { MachineRow } from '../cluster-rows';
import { machineConfigInput } from './machine-config-inputs';
import { awaitedTalosOf, talosVersionFor } from './successor-inputs';

const WORKING = '1.13.8';
const TARGET = A_SPEC.talosVersion;
const { cluster } = clusterRows({ cluster: { workingRelease: WORKING } });
const configured = (talosVersion: string, more: Partial<MachineRow> = {}): Partial<MachineRow> => ({
  configAppliedAt: T0,
  facts: { contact: 'configured', talosVersion },
  ...more,
});

test.each([
  ['a new machine', WORKING, {}],
  ['a machine that a restore has wiped', WORKING, { configAppliedAt: T0, facts: { contact: 'maintenance' } }],
  ['a member that joined while the upgrade waited', WORKING, configured(WORKING, { awaitedTalos: TARGET })],
  ['that member after its upgrade', TARGET, configured(TARGET, { awaitedTalos: TARGET })],
  [
    'a member that joined while an earlier upgrade waited',
    TARGET,
    configured(WORKING, { awaitedTalos: WORKING }),
  ],
  ['an older member', TARGET, configured(WORKING)],
] satisfies [string, string, Partial<MachineRow>][])(
  'the config of %s is for Talos %s',
  (_, version, values) => {
    const machine = aMachineRow('a', values);
    expect(talosVersionFor(cluster, 'control-plane', machine)).toBe(version);
    expect(awaitedTalosOf(cluster, 'control-plane', machine)).toBe(version === TARGET ? null : TARGET);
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
