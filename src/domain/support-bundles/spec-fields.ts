/** The allow-list of a cluster's spec. */
import type { ClusterSpec } from '../clusters/cluster-spec';
import { ADDRESS, mapOf, NAME, OMIT, VALUE, VERSION, WORD, type AllFields } from './allow-list';
import { PATCH_CONTENT, PERCENTAGE, SIZE, TAINT, TIME_OF_DAY, TIME_ZONE } from './snapshot-rules';

const LABELS = mapOf(NAME, NAME);

export const SHAPE = { cpus: VALUE, memoryBytes: VALUE, diskBytes: VALUE, dataDiskBytes: VALUE };

export const RANGE = { min: VALUE, max: VALUE };

/** The settings of a pool that the planner's view has too. */
export const PLANNED_SETTINGS = {
  maxSurge: VALUE,
  repair: { enabled: VALUE, afterSeconds: VALUE, maxUnhealthy: PERCENTAGE },
  nodeLabels: LABELS,
  nodeTaints: mapOf(NAME, TAINT),
};

const PATCH = { name: NAME, idOverride: NAME, content: PATCH_CONTENT, written: OMIT, workersOnly: VALUE };

const STRATEGY = { maxParallelism: VALUE, isUnset: VALUE };

const MACHINE_SET = {
  name: NAME,
  role: WORD,
  source: {
    kind: WORD,
    provider: NAME,
    size: SIZE,
    tier: { machines: VALUE, shape: SHAPE, etcdQuotaBytes: VALUE },
    machineIds: NAME,
    className: NAME,
    autoscale: RANGE,
  },
  patches: PATCH,
  labels: LABELS,
  annotations: LABELS,
  systemExtensions: NAME,
  kernelArgs: NAME,
  updateStrategy: STRATEGY,
  deleteStrategy: STRATEGY,
  upgradeStrategy: STRATEGY,
  drainTimeoutSeconds: VALUE,
  ...PLANNED_SETTINGS,
  bootstrapSpec: { clusterUUID: NAME, snapshot: NAME },
};

export const SPEC_FIELDS: AllFields<ClusterSpec> = {
  name: NAME,
  labels: LABELS,
  annotations: LABELS,
  talosVersion: VERSION,
  kubernetesVersion: VERSION,
  follows: WORD,
  ttlSeconds: VALUE,
  upgradeOrder: WORD,
  maintenanceWindow: {
    days: WORD,
    start: TIME_OF_DAY,
    timeZone: TIME_ZONE,
    durationSeconds: VALUE,
    excludedDates: VALUE,
  },
  features: {
    diskEncryption: VALUE,
    enableWorkloadProxy: VALUE,
    useEmbeddedDiscoveryService: VALUE,
    disablePublicDiscoveryService: VALUE,
    konnectivity: VALUE,
    deletionProtection: VALUE,
    authorizedNetworks: ADDRESS,
    auditLog: WORD,
    workloadIdentity: VALUE,
    metricsServer: VALUE,
    serviceAddresses: VALUE,
    enableNodeAuditSkip: VALUE,
    backupIntervalSeconds: VALUE,
  },
  explicitBackupInterval: VALUE,
  patches: PATCH,
  manifests: { name: NAME, mode: WORD, content: NAME },
  healthChecks: { name: NAME, content: NAME, intervalSeconds: VALUE },
  systemExtensions: NAME,
  kernelArgs: NAME,
  controlPlane: MACHINE_SET,
  workers: MACHINE_SET,
  machines: {
    machineId: NAME,
    locked: VALUE,
    installDisk: NAME,
    installDiskSelector: NAME,
    patches: PATCH,
    labels: LABELS,
    annotations: LABELS,
    systemExtensions: NAME,
    kernelArgs: NAME,
  },
};
