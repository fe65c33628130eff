import { parse } from 'yaml';
import type { PatchSpec } from '../../cluster/cluster-spec';
import { parseTemplate } from '../parse-template';
import { convertToManaged } from './convert-to-managed';

const ID = 'aaaaaaaa-0000-4000-8000-000000000001';
const CLUSTER =
  '# The shop\nkind: Cluster\nname: shop # its name\nkubernetes: {version: v1.34.1}\ntalos: {version: v1.12.6}\n';
const SETS =
  '---\nkind: ControlPlane\nmachineClass: {name: a, size: 3}\n---\nkind: Workers\nmachineClass: {name: a, size: 2}\n';
const valuesOf = (owner?: { patches: readonly PatchSpec[] }): unknown[] =>
  (owner?.patches ?? []).map(({ content }) => parse(content) as unknown);

function convert(text: string, files: Record<string, string> = {}) {
  const { template, notes, violations } = convertToManaged({ text, files }, {});
  expect(violations).toEqual([]);
  expect(convertToManaged({ text: template, files }, {})).toEqual({ template, notes: [], violations: [] });
  return {
    template,
    spec: parseTemplate({ text: template, files }).spec!,
    notes: notes.map(({ action, path }) => `${action} ${path}`),
  };
}

test('splits a patch file by field, and keeps comments and spelling', () => {
  const mixed = `machine:
  # For the database
  sysctls: {vm.ratio: 1.10}
cluster:
  proxy:
    disabled: true # Cilium replaces it
  network: {cni: {name: custom, urls: ['https://a.test/cni']}}
`;
  const text = `${CLUSTER}systemExtensions: [siderolabs/zfs]\npatches:\n  - file: mixed\n  - file: disk\n${SETS}`;
  const { template, spec, notes } = convert(text, { mixed, disk: 'machine: {install: {disk: /dev/sdb}}' });
  expect(spec.controlPlane.source).toMatchObject({ kind: 'managed', size: 'm' });
  expect(valuesOf(spec)).toEqual([
    { cluster: { proxy: { disabled: true }, network: { cni: { name: 'none' } } } },
  ]);
  expect(spec.workers).toMatchObject([
    { systemExtensions: ['siderolabs/zfs'], patches: [{ name: 'mixed' }, { name: 'disk' }] },
  ]);
  for (const kept of [
    '# The shop',
    '# its name',
    '# For the database',
    '# Cilium replaces it',
    '1.10',
    'file: disk',
  ]) {
    expect(template).toContain(kept);
  }
  expect(notes).toEqual([
    'dropped ControlPlane.machineClass',
    'changed Cluster.patches[0]: cluster.network.cni.name',
    'moved Cluster.patches[0]: machine.sysctls',
    'dropped Cluster.patches[0]: cluster.network.cni.urls',
    'moved Cluster.patches[1]: machine.install.disk',
    'moved Cluster.systemExtensions',
  ]);
});

test('a single machine becomes a worker without its VIP, and its cluster settings stay', () => {
  const { spec, notes } =
    convert(`${CLUSTER}---\nkind: ControlPlane\nmachines: [${ID}]\n---\nkind: Machine\nname: ${ID}\npatches:
  - name: all
    inline:
      machine: {network: {interfaces: [{interface: eth0, vip: {ip: 192.0.2.1}}]}}
      cluster: {proxy: {disabled: true}}`);
  expect(spec.workers).toMatchObject([{ source: { machineIds: [ID] } }]);
  expect(valuesOf(spec.machines[0])).toEqual([
    { machine: { network: { interfaces: [{ interface: 'eth0' }] } } },
  ]);
  expect(valuesOf(spec.controlPlane)).toEqual([{ cluster: { proxy: { disabled: true } } }]);
  expect(notes).toContain(`dropped Machine[${ID}].patches[0]: machine.network.interfaces.vip`);
});

test('an alias survives when its anchor is dropped', () => {
  const patch =
    'cluster: {etcd: {extraArgs: &args {v: 2}}, apiServer: {extraArgs: {<<: *args, event-ttl: 1h}}}, machine: {env: *args}';
  const { spec } = convert(`${CLUSTER}patches: [{name: a, inline: {${patch}}}]\n${SETS}`);
  expect(valuesOf(spec)).toEqual([{ cluster: { apiServer: { extraArgs: { 'event-ttl': '1h' } } } }]);
  expect(valuesOf(spec.workers[0])).toEqual([{ machine: { env: { v: 2 } } }]);
});

test('reports what it cannot read instead of dropping it', () => {
  expect(convertToManaged({ text: `${CLUSTER}patches: [{file: absent}]\n${SETS}` }, {})).toMatchObject({
    template: '',
    violations: [{ code: 'FILE_MISSING' }],
  });
});
