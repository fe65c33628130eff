import { A_SPEC, T0 } from '../../../../test/support/a-cluster';
import { aMachineRow, aSetRow, clusterRows } from '../../../../test/support/cluster-rows';
import { SETTINGS } from '../../../../test/support/step-tools';
import { AGENTS_MANIFEST } from '../../../domain/konnectivity/agent-manifests';
import { ENDPOINTS_MANIFEST } from '../../../domain/konnectivity/service-endpoints';
import { NEWEST_PLATFORM_REVISION } from '../../../domain/platform-config/platform-config';
import type { ClusterRow, ClusterRows, MachineRow } from '../cluster-rows';
import { manifestsOf } from '../manifests/manifest-records';
import { inputHash, machineConfigInput } from './machine-config-inputs';

const OLD = aMachineRow('old', { requestId: 'exposed' });
const NEW = aMachineRow('new', { requestId: 'added' });
const CONVERTING = { isConverting: true, conversion: { exposedRequestIds: ['exposed'] } };
const OPTS_OUT = { spec: { ...A_SPEC, features: { ...A_SPEC.features, konnectivity: false } } };

const rowsOf = (cluster: Partial<ClusterRow>, machines: readonly MachineRow[] = [OLD, NEW]): ClusterRows =>
  clusterRows({
    cluster: { managed: true, platformConfig: { revision: NEWEST_PLATFORM_REVISION }, ...cluster },
    machines,
  });

const hashOf = (cluster: Partial<ClusterRow>, machine: MachineRow): string =>
  inputHash(machineConfigInput(rowsOf(cluster), aSetRow(), machine, SETTINGS));

test.each<[string, Partial<ClusterRow>]>([
  ['registered nodes', {}],
  ['registered nodes with konnectivity', { konnectivityDefault: true }],
  ['hidden nodes and a template that turns konnectivity off', { hiddenNodes: true, ...OPTS_OUT }],
])('with %s, an old member keeps its config, and a new one gets that of a converted cluster', (_, before) => {
  const during = { ...before, ...CONVERTING };
  const after = { hiddenNodes: true, konnectivityDefault: true };
  expect(hashOf(during, OLD)).toBe(hashOf(before, OLD));
  expect(hashOf(during, NEW)).toBe(hashOf(after, NEW));
  expect(hashOf(during, NEW)).not.toBe(hashOf(before, NEW));
});

test.each<[string, Partial<ClusterRow>, MachineRow, boolean]>([
  ['without konnectivity is a member', {}, OLD, false],
  ['without konnectivity has left etcd', {}, { ...OLD, removal: { requestedAt: T0, leftAt: T0 } }, true],
  ['with konnectivity is a member', { konnectivityDefault: true }, OLD, true],
])(
  "while an old machine %s, the agents are applied, and the Service's endpoints only if it would not overwrite them",
  (_, before, old, writes) => {
    const names = manifestsOf(rowsOf({ ...before, ...CONVERTING }, [old, NEW]), SETTINGS).map(
      ({ name }) => name,
    );
    expect(names).toContain(AGENTS_MANIFEST);
    expect(names.includes(ENDPOINTS_MANIFEST)).toBe(writes);
  },
);
