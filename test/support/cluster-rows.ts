/** Builds complete rows of a cluster, so that a new required field is added here and not missed at run time. */
import type { MachineSetView } from '../../src/domain/planner/model/cluster-snapshot';
import type {
  ClusterRow,
  ClusterRows,
  MachineRow,
  OperationRow,
} from '../../src/reconcile/cluster/cluster-rows';
import { A_SPEC, T0 } from './a-cluster';
import { UNSET_CLUSTER_ROW, UNSET_MACHINE_ROW } from './unset-facts';

const SET_ID = 's';

export const aClusterRow = (values: Partial<ClusterRow> = {}): ClusterRow => ({
  ...UNSET_CLUSTER_ROW,
  id: 'c',
  tenantId: 'tenant',
  name: 'demo',
  managed: false,
  hiddenNodes: false,
  konnectivityDefault: false,
  embeddedDiscovery: false,
  createdWithTalos: A_SPEC.talosVersion,
  unprotectedUpgrade: false,
  generation: 1,
  observedGeneration: 1,
  spec: A_SPEC,
  state: 'Ready',
  conditions: [],
  stuck: [],
  endpointHost: 'demo.test',
  hasSecrets: true,
  secretsRevision: 0,
  affiliatesCleaned: false,
  strays: [],
  schematics: {},
  manifests: {},
  ...values,
});

/** A control plane of one machine, by default. */
export const aSetRow = (values: Partial<MachineSetView> = {}): MachineSetView => ({
  id: SET_ID,
  name: A_SPEC.controlPlane.name,
  role: 'control-plane',
  sourceKind: 'managed',
  replicas: 1,
  retired: false,
  upgradeParallelism: 1,
  updateParallelism: 1,
  wantedMachineIds: [],
  ...values,
});

/** A machine of the default set, whose hostname is its ID. */
export const aMachineRow = (id: string, values: Partial<MachineRow> = {}): MachineRow => ({
  ...UNSET_MACHINE_ROW,
  id,
  tenantId: 'tenant',
  setId: SET_ID,
  hostname: id,
  gone: false,
  talosEndpoint: `${id}.test:50000`,
  kubernetesEndpoint: `${id}.test:6443`,
  addresses: [],
  history: {},
  firstSeenAt: T0,
  ...values,
});

export const anOperationRow = (kind: string, values: Partial<OperationRow> = {}): OperationRow => ({
  id: 'o',
  kind,
  generation: 1,
  state: 'Running',
  steps: [],
  message: '',
  createdAt: T0,
  ...values,
});

export type RowValues = Partial<Omit<ClusterRows, 'cluster'>> & { readonly cluster?: Partial<ClusterRow> };

/** A cluster with the default set and no machines, unless `values` has others. */
export const clusterRows = ({ cluster, ...values }: RowValues = {}): ClusterRows => ({
  cluster: aClusterRow(cluster),
  sets: [aSetRow()],
  requests: [],
  machines: [],
  named: [],
  remediations: [],
  marks: [],
  patches: [],
  projections: [],
  operations: [],
  ...values,
});
