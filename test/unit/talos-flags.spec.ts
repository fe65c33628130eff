/** The simulator's table of Talos's flags and the server's rules were read from Talos's source separately. */
import type { ClusterSpec } from '../../src/domain/clusters/cluster-spec';
import { valueAt } from '../../src/domain/machine-config/config-document';
import { admitDocuments } from '../../src/domain/machine-config/validate/admit-documents';
import { checkResults } from '../../src/domain/templates/check-results';
import { listConfigTargets, settled } from '../../src/domain/clusters/config-targets';
import { parseTemplate } from '../../src/domain/templates/parse-template';
import { machineConfigInput } from '../../src/reconcile/cluster/config/machine-config-inputs';
import { deniedFlags } from '../../src/simulator/control-plane/talos-flags';
import { aCluster, A_SPEC } from '../support/a-cluster';
import { aMachineRow, aSetRow, clusterRows } from '../support/cluster-rows';
import { SETTINGS } from '../support/step-tools';
import { awaitsUpgrade } from '../../src/domain/planner/observe/changes/awaits-upgrade';

const MINORS = [8, 9, 10, 11, 12, 13, 14];
const SECTIONS = [
  ['kube-apiserver', 'apiServer'],
  ['kube-controller-manager', 'controllerManager'],
  ['kube-scheduler', 'scheduler'],
] as const;

describe.each(SECTIONS)('%s', (name, section) => {
  const flags = [...new Set(MINORS.flatMap((minor) => deniedFlags(name, minor)))];

  test.each(MINORS)('validation refuses the flags that Talos 1.%i denies, and no others', (minor) => {
    const isRefused = (flag: string): boolean =>
      admitDocuments([{ cluster: { [section]: { extraArgs: { [flag]: 'a' } } } }], `1.${minor}.0`).length > 0;
    expect(flags.filter(isRefused).sort()).toEqual(deniedFlags(name, minor).sort());
  });
});

const specOf = (talos: string, cluster: string): ClusterSpec =>
  parseTemplate({
    text: `kind: Cluster\nname: a\nkubernetes: {version: v1.35.0}\ntalos: {version: v${talos}}
patches: [{name: p, inline: {cluster: {${cluster}}}}]\n---\nkind: ControlPlane\nmachineClass: {name: a, size: 1}`,
  }).spec as ClusterSpec;
const errorsOf = (spec: ClusterSpec, before?: ClusterSpec): string[] =>
  checkResults(spec, { locate: () => undefined, before }).violations.map(({ path }) => path);

test.each([
  'apiServer: {extraArgs: {tls-min-version: VersionTLS12}}',
  'etcd: {extraArgs: {feature-gates: "A=true"}}',
  'etcd: {extraArgs: {watch-progress-notify-interval: 1s}}',
])('a cluster with %s runs on Talos 1.13, and its upgrade to 1.14 is refused', (cluster) => {
  const before = specOf('1.13.9', cluster);
  expect(errorsOf(before)).toEqual([]);
  expect(errorsOf(specOf('1.14.2', cluster), before)).toEqual([expect.stringContaining('extraArgs')]);
});

test.each([
  ['controllerManager: {extraArgs: {service-cluster-ip-range: 10.96.0.0/12}}', 0],
  ['controllerManager: {extraArgs: {service-cluster-ip-range: 10.32.0.0/16}}', 1],
  ['apiServer: {extraArgs: {disable-admission-plugins: "DefaultStorageClass, NodeRestriction"}}', 1],
  ['etcd: {extraArgs: {listen-client-urls: "https://0.0.0.0:2379"}}', 1],
  ['proxy: {extraArgs: {kubeconfig: /a}}', 1],
])('%s has %i errors', (cluster, count) => {
  expect(errorsOf(specOf('1.13.9', cluster))).toHaveLength(count);
});

describe('node-cidr-mask-size', () => {
  const mask = (size: number): string => `controllerManager: {extraArgs: {node-cidr-mask-size: "${size}"}}`;

  test.each([
    ['1.13.9', 'podSubnets: [10.244.0.0/25]', 27, 'node-cidr-mask-size'],
    ['1.14.2', 'podSubnets: [10.244.0.0/25]', 27, 'node-cidr-mask-size-ipv4'],
    ['1.14.2', 'podSubnets: ["fd00::/100"], serviceSubnets: ["fd01::/112"]', 112, 'node-cidr-mask-size-ipv6'],
  ])('on Talos %s with %s, the size %i is valid and rendered as %s', (talos, network, size, flag) => {
    const spec = specOf(talos, `network: {${network}}, ${mask(size)}`);
    const [[main = {}] = []] = listConfigTargets(spec, talos).map(({ top }) => settled(top, spec));
    expect(errorsOf(spec)).toEqual([]);
    expect(valueAt(main, 'cluster.controllerManager.extraArgs')).toEqual({ [flag]: String(size) });
  });

  test.each([
    ['1.14.2', `cluster: {${mask(26)}}`, true],
    ['1.13.9', `cluster: {${mask(26)}}`, undefined],
    ['1.14.2', 'cluster: {controllerManager: {extraArgs: {node-cidr-mask-size-ipv4: "26"}}}', undefined],
  ])('on Talos %s, the stored patch %j gets a new config hash: %s', (talosVersion, content, isNew) => {
    const patches = [{ name: 'p', weight: 100, origin: 'tenant' as const, content }];
    const rows = clusterRows({ cluster: { spec: { ...A_SPEC, talosVersion } }, patches });
    expect(machineConfigInput(rows, aSetRow(), aMachineRow('a'), SETTINGS).renamesNodeMask).toBe(isNew);
  });

  test('a machine gets the renamed flag before its upgrade to 1.14, although other configs follow an upgrade', () => {
    const built = aCluster(1).machine('a', 'ready').build();
    const snapshot = { ...built, cluster: { ...built.cluster, spec: { ...A_SPEC, talosVersion: '1.14.2' } } };
    const waits = snapshot.machines.flatMap((machine) => [
      awaitsUpgrade(snapshot, machine),
      awaitsUpgrade(snapshot, { ...machine, renamesNodeMask: true }),
    ]);
    expect(waits).toEqual([true, false]);
  });
});
