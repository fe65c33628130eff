/** Talos's own config library judges the configs that machines get. `talos-config/go.mod` has its version. */
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import type { ClusterSpec } from '../../src/domain/clusters/cluster-spec';
import { listTenantPatches } from '../../src/domain/clusters/list-tenant-patches';
import { renderMachineConfig } from '../../src/domain/machine-config/render/render-machine-config';
import type { SecretsBundle } from '../../src/domain/machine-config/secrets/secrets-bundle';
import { NEWEST_CONFIG_REVISION } from '../../src/domain/patch/config-revisions';
import { NEWEST_PLATFORM_REVISION } from '../../src/domain/patch/platform-config';
import { parseTemplate } from '../../src/domain/templates/parse-template';
import { machineConfigInput } from '../../src/reconcile/cluster/config/machine-config-inputs';
import { aMachineRow, aSetRow, clusterRows } from '../support/cluster-rows';
import { newSecrets } from '../support/simulated-cloud';
import { SETTINGS } from '../support/step-tools';

/** The first run also compiles the library. */
jest.setTimeout(900_000);

interface Verdict {
  readonly error?: string;
  readonly flannel: boolean;
  readonly kubeProxy: boolean;
  readonly kubelet: Record<string, unknown> | null;
}

function judge(configs: readonly string[]): Verdict[] {
  const output = execFileSync('go', ['run', '-gcflags=all=-N -l -dwarf=false', '.'], {
    cwd: path.join(__dirname, 'talos-config'),
    env: { ...process.env, CGO_ENABLED: '0' },
    input: JSON.stringify(configs),
  });
  return JSON.parse(output.toString()) as Verdict[];
}

let secrets: SecretsBundle;
beforeAll(async () => {
  secrets = await newSecrets();
});

function specOf(
  features: object,
  patches: readonly string[],
  machineClass: object = { size: 1 },
): ClusterSpec {
  const documents = [
    {
      kind: 'Cluster',
      name: 'demo',
      talos: { version: 'v1.14.1' },
      kubernetes: { version: 'v1.36.8' },
      features,
      patches: patches.map((inline, index) => ({ name: `p${index}`, inline })),
    },
    { kind: 'ControlPlane', managed: { enabled: true, size: 's' } },
    { kind: 'Workers', name: 'workers', machineClass: { name: 'small', ...machineClass } },
  ];
  const { spec, violations } = parseTemplate({
    text: documents.map((one) => JSON.stringify(one)).join('\n---\n'),
  });
  expect(violations).toEqual([]);
  return spec as ClusterSpec;
}

/** The configs of a control-plane machine and of a worker. */
function configsOf(spec: ClusterSpec, createdWithTalos = spec.talosVersion, hiddenNodes = true): string[] {
  const sets = [aSetRow(), aSetRow({ id: 'workers', name: 'workers', role: 'worker' })];
  const patches = listTenantPatches(spec).map((patch) => ({
    ...patch,
    origin: 'tenant' as const,
    setId: sets.find(({ name }) => name === patch.setName)?.id,
  }));
  const cluster = {
    spec,
    createdWithTalos,
    hiddenNodes,
    managed: true,
    konnectivityDefault: true,
    configRevision: NEWEST_CONFIG_REVISION,
    platformConfig: { revision: NEWEST_PLATFORM_REVISION },
  };
  const rows = clusterRows({ cluster, sets, patches });
  const settings = { ...SETTINGS, linkUrl: 'https://link.example.com:8090' };
  return sets.map((set) =>
    renderMachineConfig({
      ...machineConfigInput(rows, set, aMachineRow('a', { setId: set.id, linked: true }), settings),
      secrets,
    }),
  );
}

const document = (kind: string, body: string): string => `apiVersion: v1alpha1\nkind: ${kind}\n${body}`;

test('every combination of features is valid, in each layout and with hidden or registered nodes', () => {
  const features = [
    { auditLog: 'metadata' },
    { workloadIdentity: true },
    { diskEncryption: true },
    { metricsServer: true },
  ].reduce<object[]>((all, feature) => all.flatMap((others) => [others, { ...others, ...feature }]), [{}]);
  const specs = features.flatMap((one) => [
    specOf(one, []),
    specOf(one, [], { autoscale: { min: 0, max: 2 } }),
  ]);
  const configs = specs.flatMap((spec) =>
    ['1.11.5', '1.13.9', '1.14.1'].flatMap((layout) =>
      [true, false].flatMap((hidden) => configsOf(spec, layout, hidden)),
    ),
  );
  expect(judge(configs).map(({ error }) => error)).toEqual(Array(384).fill(undefined));
});

test('a config with a field and the document that replaces it is refused', () => {
  const [config] = configsOf(specOf({}, []));
  expect(judge([`${config}---\n${document('KubeletConfig', 'image: a')}`])).toMatchObject([
    { error: expect.stringContaining('kubelet') },
  ]);
});

test("the patches of Talos's guide for Cilium leave neither flannel nor kube-proxy", () => {
  const patches = [
    document('KubeFlannelCNIConfig', '$patch: delete'),
    document('KubeProxyConfig', 'enabled: false'),
  ];
  const [before, after] = [[], patches].map((one) => judge(configsOf(specOf({}, one)))[0]);
  expect([before, after]).toEqual([
    expect.objectContaining({ flannel: true, kubeProxy: true }),
    { flannel: false, kubeProxy: false, kubelet: expect.anything() },
  ]);
});

test.each([
  ['features.metricsServer', { metricsServer: true }, []],
  ['a KubeletConfig patch', {}, [document('KubeletConfig', 'config: {serverTLSBootstrap: true}')]],
])('with %s, only the worker requests a serving certificate', (_, features, patches) => {
  const verdicts = judge(configsOf(specOf(features, patches)));
  expect(verdicts.map(({ error, kubelet }) => error ?? kubelet?.['serverTLSBootstrap'])).toEqual([
    undefined,
    true,
  ]);
});
