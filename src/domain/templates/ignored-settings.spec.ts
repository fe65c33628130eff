/** Settings that Talos or Kubernetes would ignore, or that talosctl would merge differently. */
import { checkResults } from './check-results';
import { parseTemplate } from './parse-template';

interface Draft {
  readonly talos?: string;
  readonly features?: string;
  readonly cluster?: readonly string[];
  readonly controlPlane?: readonly string[];
  readonly workers?: readonly string[];
}

const patches = (inline: readonly string[] = []): string =>
  `patches: [${inline.map((text, i) => `{name: p${i}, inline: {${text}}}`).join()}]`;

function findings(after: Draft, before?: Draft): string[] {
  const parse = ({ talos = '1.13.9', features = '', cluster, controlPlane, workers }: Draft) => {
    const text = `{kind: Cluster, name: a, talos: {version: v${talos}}, kubernetes: {version: v1.34.1}, features: {${features}}, ${patches(cluster)}}
---
{kind: ControlPlane, machineClass: {name: a, size: 1}, ${patches(controlPlane)}}
---
{kind: Workers, machineClass: {name: a, size: 1}, ${patches(workers)}}`;
    const { spec, locate, violations } = parseTemplate({ text });
    if (spec === undefined) {
      throw new Error(JSON.stringify(violations));
    }
    return { spec, locate };
  };
  const { spec, locate } = parse(after);
  const { violations, warnings } = checkResults(spec, {
    locate,
    ...(before && { before: parse(before).spec, isRunning: true }),
  });
  return [
    ...violations.map(({ code, path }) => `${code} ${path}`),
    ...warnings.map(({ code, path }) => `warn ${code} ${path}`),
  ];
}

const document = (kind: string, fields: string): string => `apiVersion: v1alpha1, kind: ${kind}, ${fields}`;
const TALOS_14 = '1.14.0';

describe('workload identity with a KubeAPIServerConfig document', () => {
  const controlPlane = [
    'cluster: {apiServer: {$patch: delete}}',
    document('KubeAPIServerConfig', 'image: "registry.k8s.io/kube-apiserver:v1.34.1"'),
    document('KubeAuthenticationConfig', 'configuration: {anonymous: {enabled: false}}'),
    document('KubeAuthorizerConfig', 'name: node, type: Node'),
    document('KubeAuthorizerConfig', 'name: rbac, type: RBAC'),
  ];
  const both = { talos: TALOS_14, features: 'workloadIdentity: true', controlPlane };
  const CONFLICT = 'CONFIG_CONFLICT ControlPlane.patches[0]: cluster.apiServer';

  test('is refused, although each is accepted alone', () => {
    expect(findings(both)).toEqual([CONFLICT]);
    expect([...findings({ ...both, features: '' }), ...findings({ ...both, controlPlane: [] })]).toEqual([]);
  });

  test('is a warning in a cluster that already has both', () => {
    expect(findings(both, both)).toEqual([`warn ${CONFLICT}`]);
  });
});

describe("a worker's labels and taints", () => {
  const warning = (field: string): string[] => [
    `warn PATCH_WITHOUT_EFFECT Workers[workers].patches[0]: ${field}`,
  ];
  const TAINT = 'machine: {nodeTaints: {gpu: "yes:NoSchedule"}}';

  test.each([
    ['node-role.kubernetes.io/worker', true],
    ['node-restriction.kubernetes.io/team', true],
    ['example.k8s.io/team', true],
    ['kubernetes.io/role', true],
    ['topology.kubernetes.io/zone', false],
    ['pool.node.kubernetes.io/name', false],
    ['example.com/team', false],
    ['kubernetes.io', false],
  ])('the label %s gets a warning: %s', (label, warns) => {
    const workers = [`machine: {nodeLabels: {${label}: a}}`];
    expect(findings({ workers })).toEqual(warns ? warning(`machine.nodeLabels.${label}`) : []);
  });

  test('a reserved label in a KubeNodeConfig document gets a warning', () => {
    const workers = [document('KubeNodeConfig', 'labels: {kubernetes.io/role: a}')];
    expect(findings({ talos: TALOS_14, workers })).toEqual(warning('machine.nodeLabels.kubernetes.io/role'));
  });

  test('a taint gets a warning, also in a cluster-wide patch, but not on a control plane', () => {
    expect(findings({ workers: [TAINT] })).toEqual(warning('machine.nodeTaints.gpu'));
    expect(findings({ cluster: [TAINT] })).toEqual([expect.stringContaining('Cluster.patches[0]')]);
    expect(findings({ controlPlane: [TAINT] })).toEqual([]);
  });

  test('a taint that the kubelet registers gets none', () => {
    const registered =
      'machine: {kubelet: {extraConfig: {registerWithTaints: [{key: gpu, effect: NoSchedule}]}}}';
    expect(findings({ workers: [TAINT, registered] })).toEqual([]);
  });

  test('on Talos 1.14, only a taint that is added to running workers gets a warning', () => {
    const tainted = { talos: TALOS_14, workers: [TAINT] };
    expect([...findings(tainted), ...findings(tainted, tainted)]).toEqual([]);
    expect(findings(tainted, { talos: TALOS_14 })).toEqual(warning('machine.nodeTaints.gpu'));
  });
});

describe('a later patch to a document with a CEL expression', () => {
  const volume = (provisioning: string): string =>
    document('VolumeConfig', `name: EPHEMERAL, provisioning: {${provisioning}}`);
  const SELECTED = volume('diskSelector: {match: "!system_disk"}, minSize: 1GiB');
  const MATCH = 'VolumeConfig.provisioning.diskSelector.match';
  const refusal = (field: string): string => `CONFIG_VALUE_INVALID Workers[workers].patches[1]: ${field}`;

  test.each([
    ['omits the selector', [SELECTED, volume('maxSize: 9GiB')], MATCH],
    ['only deletes another field', [SELECTED, volume('minSize: {$patch: delete}')], MATCH],
    [
      'omits the OOM trigger',
      [document('OOMConfig', 'triggerExpression: "true"'), document('OOMConfig', 'sampleInterval: 1s')],
      'OOMConfig.triggerExpression',
    ],
  ])('is refused if it %s, which talosctl would erase', (_what, workers, field) => {
    expect(findings({ workers })).toEqual([refusal(field)]);
    expect(findings({ workers }, { workers })).toEqual([`warn ${refusal(field)}`]);
  });

  test.each([
    ['repeats the selector', volume('diskSelector: {match: "!system_disk"}, maxSize: 9GiB')],
    ['deletes the selector', volume('diskSelector: {$patch: delete}')],
    ['deletes the document', document('VolumeConfig', 'name: EPHEMERAL, $patch: delete')],
  ])('is accepted if it %s', (_what, later) => {
    expect(findings({ workers: [SELECTED, later] })).toEqual([]);
  });
});
