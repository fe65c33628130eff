import { A_SPEC } from '../../../../test/support/a-cluster';
import { aMachineRow, aSetRow, clusterRows } from '../../../../test/support/cluster-rows';
import { fixtureSecrets } from '../../../../test/support/machine-config-fixtures';
import { SETTINGS } from '../../../../test/support/step-tools';
import type { ClusterSpec } from '../../../domain/clusters/cluster-spec';
import { changedFields } from '../../../domain/machine-config/changed-fields';
import { parseConfigDocuments } from '../../../domain/machine-config/config-document';
import { renderMachineConfig } from '../../../domain/machine-config/render/render-machine-config';
import { validateMachineConfig } from '../../../domain/machine-config/validate/validate-machine-config';
import { PLAIN_SCHEMATIC } from '../../../domain/schematic/schematic';
import type { ClusterRow, ClusterRows, MachineRow, PatchRow } from '../cluster-rows';
import { goodInput, inputHash, machineConfigInput, onlyTogglesAutoscaler } from './machine-config-inputs';

const set = aSetRow();
const machine = aMachineRow('a');
const settings = SETTINGS;

function inputOf(patches: readonly Omit<PatchRow, 'content'>[], row: Partial<MachineRow> = {}) {
  const rows = clusterRows({ patches: patches.map((patch) => ({ ...patch, content: '' })) });
  return machineConfigInput(rows, set, { ...machine, ...row }, settings);
}

it("applies a tenant's patches in template order, however many there are", () => {
  const names = Array.from({ length: 150 }, (_, index) => `patch-${index}`);
  const patches = names.map((name, index) => ({
    name,
    weight: 100 + Math.min(index, 99),
    origin: 'tenant' as const,
  }));
  expect(inputOf(patches).patches.map(({ name }) => name)).toEqual(names);
});

it.each([
  ['turned on', false, true, '1.13.9', true],
  ['turned off', true, false, '1.13.9', true],
  ['turned on with another change', false, true, '1.13.8', false],
])('an autoscaler that is %s is told from other changes', (_what, before, after, talosVersion, expected) => {
  const rowsWith = (isOn: boolean, spec: Partial<ClusterSpec>): ClusterRows => {
    const source = { kind: 'class', className: 'small', size: 0, autoscale: { min: 0, max: 1 } } as const;
    const workers = isOn ? [{ ...A_SPEC.controlPlane, role: 'worker', source } as const] : [];
    return clusterRows({ cluster: { spec: { ...A_SPEC, ...spec, workers } } });
  };
  const configHash = inputHash(
    machineConfigInput(rowsWith(before, { talosVersion }), set, machine, settings),
  );
  const rows = rowsWith(after, {});
  const input = machineConfigInput(rows, set, machine, settings);
  expect(onlyTogglesAutoscaler(rows, { ...machine, configHash }, settings, input)).toBe(expected);
});

it.each([
  ['an autoscaler on hidden nodes', true, true, true],
  ['an autoscaler on registered nodes', true, false, true],
  ['no autoscaler', false, true, false],
])('a new provider CA and %s (%s, %s): the config changes: %s', (_what, autoscales, hiddenNodes, changes) => {
  const source = { kind: 'class', className: 'small', size: 0, autoscale: { min: 0, max: 1 } } as const;
  const workers = autoscales ? [{ ...A_SPEC.controlPlane, role: 'worker', source } as const] : [];
  const hashOf = (values: Partial<ClusterRow>): string => {
    const rows = clusterRows({ cluster: { spec: { ...A_SPEC, workers }, hiddenNodes, ...values } });
    return inputHash(machineConfigInput(rows, set, machine, settings));
  };
  expect(hashOf({ providerCaRevision: 1 }) !== hashOf({})).toBe(changes);
});

it.each([
  ['1.37.0', 2, '1.36.1'],
  ['1.37.0', 3, '1.37.0'],
  ['1.36.8', 5, '1.36.1'],
  ['1.36.8', 6, '1.36.2'],
])(
  'Kubernetes %s with platform revision %d runs the autoscaler %s',
  (kubernetesVersion, revision, release) => {
    const source = { kind: 'class', className: 'small', size: 0, autoscale: { min: 0, max: 1 } } as const;
    const workers = [{ ...A_SPEC.controlPlane, role: 'worker', source } as const];
    const spec = { ...A_SPEC, talosVersion: '1.14.7', kubernetesVersion, workers };
    const rows = clusterRows({ cluster: { spec, hiddenNodes: true, platformConfig: { revision } } });
    const { patches } = machineConfigInput(rows, set, machine, settings);
    expect(JSON.stringify(patches)).toContain(`cluster-autoscaler:v${release}`);
  },
);

it('applies provider patches in name order', () => {
  const patch = (name: string) => ({ name, weight: 600, origin: 'provider' as const });
  expect(inputOf([patch('b'), patch('a')]).patches.map(({ name }) => name)).toEqual(['a', 'b']);
});

it.each([
  ['the plain schematic before it reports one', {}, PLAIN_SCHEMATIC],
  [
    'the plain schematic if its image is not from a factory',
    { history: { schematicId: '' } },
    PLAIN_SCHEMATIC,
  ],
  ['the schematic that it booted with', { history: { schematicId: 'own' } }, 'own'],
])('a machine without a requested image gets %s', (_what, row, schematicId) => {
  expect(inputOf([], row).schematicId).toBe(schematicId);
});

it.each([
  { role: 'control-plane', hiddenNodes: true, hidden: true },
  { role: 'control-plane', hiddenNodes: false, hidden: false },
  { role: 'worker', hiddenNodes: true, hidden: false },
] as const)('a $role of a cluster with hidden nodes ($hiddenNodes) is hidden: $hidden', (one) => {
  const rows = clusterRows({ cluster: { hiddenNodes: one.hiddenNodes } });
  const input = machineConfigInput(rows, { ...set, role: one.role }, machine, settings);
  expect(input.skipNodeRegistration).toBe(one.hidden);
});

it.each([
  [true, 'control-plane', false, 'https://127.0.0.1:6443'],
  [true, 'worker', true, 'https://[fd71:756f:7261:7403::1]:10000'],
  [true, 'worker', false, 'https://demo.test:20000'],
  [false, 'control-plane', true, 'https://[fd71:756f:7261:7403::1]:10000'],
  [false, 'control-plane', false, 'https://demo.test:20000'],
] as const)(
  'in a new cluster (managed: %s), KubePrism of a %s (linked: %s) uses %s',
  (managed, role, linked, url) => {
    const rows = clusterRows({ cluster: { managed, gatewayPortOnDemand: true, gatewayPort: 20_000 } });
    const row = { ...machine, ...(linked && { linked }) };
    expect(machineConfigInput(rows, { ...set, role }, row, settings).kubePrismEndpoint).toBe(url);
  },
);

describe('config fixes', () => {
  const spec: ClusterSpec = { ...A_SPEC, features: { ...A_SPEC.features, auditLog: 'metadata' } };
  const rowsWith = (more: Partial<ClusterRow>): ClusterRows =>
    clusterRows({ cluster: { spec, managed: true, ...more } });

  it("at revision 1, the API server mounts the machine's roots and its clients tolerate a failed lookup", () => {
    const input = machineConfigInput(rowsWith({ configRevision: 1 }), set, machine, settings);
    const text = renderMachineConfig({ ...input, secrets: fixtureSecrets });
    const extraArgs = {
      'bind-address': '0.0.0.0',
      master: 'https://localhost:6443',
      'authentication-tolerate-lookup-failure': 'true',
    };
    expect(parseConfigDocuments(text)[0]?.['cluster']).toMatchObject({
      apiServer: { extraVolumes: [{ hostPath: '/var/lib/quorate-audit' }, { hostPath: '/etc/ssl/certs' }] },
      controllerManager: { extraArgs },
      scheduler: { extraArgs },
    });
  });

  it('the last good config of a cluster that has just taken the fixes is the one without them', () => {
    const good = goodInput(rowsWith({ configRevision: 1 }), set, machine, settings);
    expect(good).toEqual(machineConfigInput(rowsWith({}), set, machine, settings));
  });
});

it.each([
  ['control-plane', true, '1.13.9', true],
  ['control-plane', true, '1.12.0', true],
  ['control-plane', false, '1.13.9', false],
  ['worker', true, '1.13.9', false],
] as const)(
  'a %s (hidden nodes: %s, Talos %s) bypasses a KubeSpan peer that is down: %s',
  (role, hiddenNodes, createdWithTalos, bypasses) => {
    const rows = clusterRows({
      cluster: { managed: true, platformConfig: { revision: 1 }, hiddenNodes, createdWithTalos },
    });
    const input = machineConfigInput(rows, { ...set, role }, machine, settings);
    const text = renderMachineConfig({ ...input, secrets: fixtureSecrets });
    expect(text.includes('allowDownPeerBypass: true')).toBe(bypasses);
    expect(validateMachineConfig(text, '1.13.9')).toEqual([]);
  },
);

const mainOf = (rows: ClusterRows, role: 'control-plane' | 'worker' = 'control-plane') => {
  const input = machineConfigInput(rows, { ...set, role }, machine, settings);
  return parseConfigDocuments(renderMachineConfig({ ...input, secrets: fixtureSecrets }))[0];
};

describe.each([
  'machine: {kubelet: {extraArgs: {rotate-server-certificates: "true"}}}',
  'machine: {kubelet: {extraConfig: {serverTLSBootstrap: true}}}',
])('the stored patch %s', (content) => {
  const patches = [{ name: 'p', weight: 100, origin: 'tenant' as const, content }];

  it.each([
    ['control-plane', true, false],
    ['control-plane', false, true],
    ['worker', true, true],
  ] as const)('reaches a %s (hidden nodes: %s): %s', (role, hiddenNodes, reaches) => {
    const main = mainOf(clusterRows({ cluster: { hiddenNodes }, patches }), role);
    expect(/rotate-server-certificates|serverTLSBootstrap/.test(JSON.stringify(main))).toBe(reaches);
  });
});

describe("the konnectivity server's token reviewer", () => {
  const withRevision = (revision: number, features: object = {}): ClusterRows =>
    clusterRows({
      cluster: {
        managed: true,
        konnectivityDefault: true,
        platformConfig: { revision },
        spec: { ...A_SPEC, features: { ...A_SPEC.features, ...features } },
      },
    });
  const issuersOf = (rows: ClusterRows) =>
    /"ISSUERS","value":"([^"]*)"/.exec(JSON.stringify(mainOf(rows)))?.[1];

  it('comes with the second platform config, which changes only the static pod', () => {
    const [before, after] = [1, 2].map((revision) => mainOf(withRevision(revision)) ?? {});
    expect(issuersOf(withRevision(1))).toBeUndefined();
    expect(changedFields([before!], [after!])).toEqual([expect.stringMatching(/^machine\.pods/)]);
  });

  it('accepts the issuers that the API server does', () => {
    const own = `https://demo.test:${settings.gatewayPort}`;
    expect(issuersOf(withRevision(2))).toBe(own);
    expect(issuersOf(withRevision(2, { workloadIdentity: true }))?.split(' ')).toEqual([
      expect.stringContaining(settings.publicUrl),
      own,
    ]);
  });
});

it.each([
  ['1.13.9', 2 ** 31, '409Mi'],
  ['1.14.0', 2 ** 33, '1638Mi'],
])(
  'on Talos %s with %d bytes, revision 5 changes only the static pods, and limits the konnectivity server to %s',
  (talosVersion, memoryBytes, limit) => {
    const [before = [], after = []] = [4, 5].map((revision) => {
      const spec = { ...A_SPEC, talosVersion };
      const cluster = { managed: true, konnectivityDefault: true, platformConfig: { revision }, spec };
      const rows = clusterRows({ cluster: { ...cluster, createdWithTalos: talosVersion } });
      const input = machineConfigInput(rows, set, { ...machine, memoryBytes }, settings);
      return parseConfigDocuments(renderMachineConfig({ ...input, secrets: fixtureSecrets }));
    });
    expect(changedFields(before, after)).toEqual([expect.stringMatching(/^machine\.pods/)]);
    expect(JSON.stringify(after)).toContain(`"limits":{"memory":"${limit}"}`);
  },
);
