import { A_SPEC, later, T0 } from '../../../../test/support/a-cluster';
import { aMachineRow, aSetRow, clusterRows } from '../../../../test/support/cluster-rows';
import { SETTINGS } from '../../../../test/support/step-tools';
import type { ClusterSpec } from '../../../domain/clusters/cluster-spec';
import { AGENTS_MANIFEST } from '../../../domain/konnectivity/agent-manifests';
import type { ClusterRow, ClusterRows, MachineRow, PatchRow } from '../cluster-rows';
import { manifestsOf } from '../manifests/manifest-records';
import { buildSnapshot } from '../observe/build-snapshot';
import { goodInput, inputHash, machineConfigInput } from './machine-config-inputs';
import { patchesHash, revertOf } from './reverted-patches';

const set = aSetRow();
const fresh = aMachineRow('new', { facts: { contact: 'maintenance' } });

const withFeatures = (features: Partial<ClusterSpec['features']>, values: Partial<ClusterRow> = {}) =>
  clusterRows({
    cluster: {
      spec: { ...A_SPEC, features: { ...A_SPEC.features, ...features } },
      goodFeatures: { konnectivity: false },
      ...values,
    },
  });

const revertIn = (rows: ClusterRows): Partial<ClusterRow> => ({
  revertedSets: { [set.id]: { hash: patchesHash(rows, set.id), message: 'failed', at: T0 } },
});

describe.each([{ konnectivity: true }, { workloadIdentity: true }] as const)(
  'a failed change to %j',
  (change) => {
    const before = machineConfigInput(withFeatures({}), set, fresh, SETTINGS);
    const failed = withFeatures(change);
    const reverted = withFeatures(change, revertIn(failed));

    it('has the earlier config as the last good one', () => {
      expect(machineConfigInput(failed, set, fresh, SETTINGS)).not.toEqual(before);
      expect(goodInput(failed, set, fresh, SETTINGS)).toEqual(before);
    });

    it('does not reach a new machine', () => {
      expect(machineConfigInput(reverted, set, fresh, SETTINGS)).toEqual(before);
    });

    it('ends its revert when the tenant undoes it', () => {
      expect(revertOf(reverted, set.id)).toBeDefined();
      expect(revertOf(withFeatures({}, revertIn(failed)), set.id)).toBeUndefined();
    });
  },
);

describe('after a change of features failed together with other changes', () => {
  const failed = withFeatures({ konnectivity: true });
  const record = {
    hash: patchesHash(failed, set.id),
    message: 'failed',
    at: T0,
    onlyNewMachines: true,
  } as const;
  const rows = withFeatures({ konnectivity: true }, { revertedSets: { [set.id]: record } });
  const good = goodInput(rows, set, fresh, SETTINGS);
  const installed = {
    ...fresh,
    facts: { contact: 'configured' },
    configAppliedAt: T0,
    configHash: inputHash(good),
  } as const;

  it.each<[string, MachineRow, boolean]>([
    ['a new machine gets the last good ones', fresh, true],
    [
      'a wiped machine gets the last good ones',
      { ...installed, facts: { contact: 'maintenance' }, history: { healthyAt: T0 } },
      true,
    ],
    ['a starting machine keeps them', { ...installed, history: {} }, true],
    ["a serving machine is to get the template's", { ...installed, history: { healthyAt: T0 } }, false],
  ])('%s', (_, machine, isGood) => {
    expect(inputHash(machineConfigInput(rows, set, machine, SETTINGS)) === inputHash(good)).toBe(isGood);
  });

  it('the set does not count as reverted', () => {
    expect(revertOf(rows, set.id)).toBeUndefined();
  });
});

it('a cluster whose control plane went back from konnectivity gets no agents', () => {
  const failed = withFeatures({ konnectivity: true });
  const names = (rows: ClusterRows) => manifestsOf(rows, SETTINGS).map(({ name }) => name);
  expect(names(failed)).toContain(AGENTS_MANIFEST);
  expect(names(withFeatures({ konnectivity: true }, revertIn(failed)))).not.toContain(AGENTS_MANIFEST);
});

it('a revert that was stored without good features stays when they are first recorded', () => {
  expect(revertOf(withFeatures({}, revertIn(clusterRows())), set.id)).toBeDefined();
});

describe("a set with a tenant's patch", () => {
  const patch = { name: 'note', weight: 400, origin: 'tenant', content: 'machine: {}' } as PatchRow;

  it.each<[string, boolean, Partial<ClusterRow>]>([
    ['that no machine has run yet', false, {}],
    ['that is new', false, { goodPatches: [] }],
    [
      'that has worked with other features',
      false,
      { goodPatches: [patch], goodFeatures: { konnectivity: true } },
    ],
    ['that has worked', true, { goodPatches: [patch] }],
    [
      'that has worked with older config fixes',
      true,
      { goodPatches: [patch], goodConfigRevision: 0, configRevision: 2 },
    ],
  ])('%s counts as proven: %s', (_, isProven, cluster) => {
    const rows = { ...clusterRows({ cluster }), sets: [set], patches: [patch] };
    expect(buildSnapshot(rows, SETTINGS, T0).sets[0]?.hasProvenPatches === true).toBe(isProven);
  });
});

describe.each<[string, boolean, Partial<MachineRow>]>([
  ['is healthy', true, { history: { healthyAt: T0 } }],
  ['failed later', true, { history: { healthyAt: T0, unhealthySince: later(2_000) } }],
  ['has failed since before', false, { history: { healthyAt: T0, unhealthySince: T0 } }],
  ['has never been healthy', false, { history: {} }],
  ['has not started since a wipe', false, { history: { healthyAt: T0, milestones: [] } }],
  ['is being wiped', false, { history: { healthyAt: T0 }, resetSentAt: later(2_000) }],
])('a member with new features that %s', (_, hasWorked, values) => {
  const rows = withFeatures({ konnectivity: true }, { goodPatches: [] });
  const hashOf = (given: ClusterRows, machine: MachineRow): string =>
    inputHash(machineConfigInput(given, set, machine, SETTINGS));
  const isGood = (given: ClusterRows, machine: MachineRow): boolean =>
    hashOf(given, machine) === inputHash(goodInput(given, set, machine, SETTINGS));
  const old = aMachineRow('old', {
    facts: { contact: 'configured' },
    configAppliedAt: later(1_000),
    ...values,
  });
  const member = { ...old, configHash: hashOf(withFeatures({ konnectivity: true }), old) };
  const peer = aMachineRow('peer', { history: { healthyAt: T0 } });

  it(`proves them for a new machine: ${hasWorked}`, () => {
    expect(isGood({ ...rows, machines: [member, peer, fresh] }, fresh)).toBe(!hasWorked);
  });

  it(`keeps them after a revert: ${hasWorked}`, () => {
    const reverted = withFeatures({ konnectivity: true }, { goodPatches: [], ...revertIn(rows) });
    expect(isGood(reverted, member)).toBe(!hasWorked);
  });
});
