/** The fields of the API's views that a bundle may have. Use `WORD` only for values that Quorate itself defines. */
import {
  applyAllowList,
  mapOf,
  matching,
  MESSAGE,
  NAME,
  VALUE,
  VERSION,
  WORD,
  type Rule,
  type SomeFields,
} from '../../domain/support-bundles/allow-list';
import { ETCD_ALARM, SCHEMATIC, SIZE, TARGET } from '../../domain/support-bundles/snapshot-rules';
import type { ReadOnlyPatch } from '../../domain/platform-config/read-only-patches';
import type { ResponseOf } from '../../platform/http/route';
import type { presentCluster, presentClusterMachine } from '../clusters/clusters.schemas';
import type { getMachineConfigs } from '../clusters/configs/configs.schemas';
import type { presentExplain } from '../explain/explain.schemas';
import type { presentControlPlane } from '../explain/present-control-plane';
import type { presentTimelineEntry } from '../timeline/timeline.schemas';
import type { presentFleet, presentFleetAgent, presentFleetCluster } from '../fleet/fleet.schemas';
import type { presentRequestSet } from '../fleet/request-sets.schemas';
import type { presentFreeze } from '../freeze/freeze.schemas';
import type { presentInstallation } from '../installation/installation.schemas';
import type { listJobs } from '../installation/jobs.schemas';
import type { presentOperation } from '../operations/operations.schemas';
import type { presentProvider } from '../providers/providers.schemas';
import type { presentBreakers } from '../remediation/breaker.schemas';
import type { LoggedStep } from './step-log.repository';

type FieldsOf<Presenter extends (...inputs: never[]) => unknown> = SomeFields<ReturnType<Presenter>>;

/** An error code, which a provider may have chosen. */
const CODE = matching(/^[A-Z][A-Z_]{1,39}$/);
/** A Kubernetes-style reason, such as `ConfigRejected`. */
const REASON = matching(/^[A-Z][A-Za-z]{1,63}$/);
const HOLD = { by: NAME, at: VALUE, reason: MESSAGE };
const FAILURE = { at: VALUE, message: MESSAGE };
const CONDITION = { type: WORD, status: WORD, reason: REASON, message: MESSAGE, lastTransitionTime: VALUE };
const RUNNING_VERSIONS = { talos: VERSION, kubernetes: VERSION };
const IMAGE = { talosVersion: VERSION, schematicId: SCHEMATIC };
const VERDICT = {
  status: WORD,
  reason: REASON,
  message: MESSAGE,
  actor: WORD,
  action: WORD,
  planned: VALUE,
  since: VALUE,
  workers: { ready: VALUE, wanted: VALUE },
};

/** The state of a cluster, without what its tenant has configured. */
const CLUSTER_STATE = {
  id: NAME,
  name: NAME,
  managed: VALUE,
  size: SIZE,
  talosVersion: VERSION,
  kubernetesVersion: VERSION,
  runningVersions: RUNNING_VERSIONS,
  state: WORD,
  verdict: VERDICT,
  conditions: CONDITION,
  generation: VALUE,
  observedGeneration: VALUE,
  createdAt: VALUE,
  deleteRequestedAt: VALUE,
  pause: HOLD,
  backup: { newestAt: VALUE, intervalSeconds: VALUE, lastFailure: FAILURE },
};

export const CLUSTER: FieldsOf<typeof presentCluster> = {
  ...CLUSTER_STATE,
  pools: { name: NAME, machineClass: NAME, size: VALUE, autoscale: { min: VALUE, max: VALUE } },
  labels: mapOf(NAME, NAME),
  hiddenNodes: VALUE,
  deletionProtection: VALUE,
  expiresAt: VALUE,
  expiryBlocker: WORD,
};

export const EXPLAIN: FieldsOf<typeof presentExplain> = {
  summary: MESSAGE,
  next: { type: REASON, target: TARGET, because: MESSAGE },
  waiting: { on: TARGET, cause: REASON, message: MESSAGE },
  refused: { action: WORD, target: TARGET, reason: REASON, arithmetic: mapOf(WORD, VALUE) },
  advice: { on: TARGET, cause: REASON, waitsFor: REASON, message: MESSAGE, actor: WORD, retryable: VALUE },
  transfer: { phase: WORD, bytes: VALUE, message: MESSAGE },
  lostWrites: { from: VALUE, until: VALUE, endedAt: VALUE },
  replacements: {
    machine: NAME,
    reason: REASON,
    message: MESSAGE,
    attempt: VALUE,
    outcome: WORD,
    startedAt: VALUE,
    endedAt: VALUE,
  },
  maintenance: {
    window: { isOpen: VALUE, opensAt: VALUE, closesAt: VALUE },
    planned: { talosVersion: VERSION, kubernetesVersion: VERSION, automatic: VALUE, notBefore: VALUE },
    upgradeOrder: WORD,
    holds: { cause: WORD, until: VALUE },
    postponedUntil: VALUE,
  },
};

const MACHINE_STATE = {
  id: NAME,
  name: NAME,
  state: WORD,
  ready: VALUE,
  talosVersion: VERSION,
  message: MESSAGE,
  marks: { kind: WORD, ...HOLD },
  createdAt: VALUE,
};

export const MACHINE: FieldsOf<typeof presentClusterMachine> = {
  ...MACHINE_STATE,
  set: NAME,
  role: WORD,
  managed: VALUE,
  kubernetesVersion: VERSION,
  conditions: CONDITION,
};

export const MACHINE_CONFIGS: SomeFields<ResponseOf<typeof getMachineConfigs>> = {
  machines: { name: NAME, config: WORD, wantedImage: IMAGE, runningImage: IMAGE },
};

export const TIMELINE: FieldsOf<typeof presentTimelineEntry> = {
  at: VALUE,
  kind: WORD,
  type: WORD,
  reason: REASON,
  message: MESSAGE,
  count: VALUE,
  firstAt: VALUE,
};

export const OPERATION: FieldsOf<typeof presentOperation> = {
  kind: WORD,
  state: WORD,
  steps: { name: WORD, state: WORD, startedAt: VALUE, finishedAt: VALUE, message: MESSAGE },
  message: MESSAGE,
  error: { code: CODE, message: MESSAGE },
  createdAt: VALUE,
  finishedAt: VALUE,
};

export const STEP_LOG: SomeFields<LoggedStep> = {
  type: REASON,
  target: TARGET,
  because: MESSAGE,
  disruptive: VALUE,
  startedAt: VALUE,
  finishedAt: VALUE,
  outcome: WORD,
  error: MESSAGE,
};

export const CONTROL_PLANE: FieldsOf<typeof presentControlPlane> = {
  cluster: CLUSTER_STATE,
  machines: { ...MACHINE_STATE, provider: NAME, zone: NAME, power: WORD, probedAt: VALUE },
  etcd: {
    voters: VALUE,
    healthy: VALUE,
    quorum: VALUE,
    members: {
      id: NAME,
      machine: NAME,
      role: WORD,
      health: WORD,
      alarms: ETCD_ALARM,
      sizeBytes: VALUE,
      usedBytes: VALUE,
    },
  },
  move: { to: NAME, converts: VALUE, state: WORD, message: MESSAGE, at: VALUE },
  explain: EXPLAIN,
  operations: OPERATION,
  backups: { takenAt: VALUE, snapshotBytes: VALUE, verifiedAt: VALUE, drilledAt: VALUE, broken: MESSAGE },
};

/** The paths of `fields` come from Talos's schema. Only Quorate's own patches keep their names. */
export const READ_ONLY_PATCH: Rule = (patch, placeholders) => {
  const fields: SomeFields<ReadOnlyPatch> = {
    role: WORD,
    name: (patch as ReadOnlyPatch).origin === 'quorate' ? WORD : NAME,
    origin: WORD,
    weight: VALUE,
    fields: matching(/^[A-Za-z][A-Za-z0-9.-]*$/),
    machines: NAME,
  };
  return applyAllowList(fields, patch, placeholders);
};

export const REQUEST_SET: FieldsOf<typeof presentRequestSet> = {
  name: NAME,
  role: WORD,
  provider: NAME,
  replicas: VALUE,
  shape: { cpus: VALUE, memoryBytes: VALUE, diskBytes: VALUE },
  requests: {
    name: NAME,
    provider: NAME,
    state: WORD,
    removing: VALUE,
    agent: NAME,
    attempts: VALUE,
    nextAttemptAt: VALUE,
    lastError: { code: CODE, ...FAILURE },
    machine: { id: NAME, failureDomain: NAME },
    createdAt: VALUE,
  },
};

export const FREEZE: FieldsOf<typeof presentFreeze> = {
  frozen: VALUE,
  since: VALUE,
  databaseLoss: { since: VALUE, until: VALUE },
  recoveryDrill: VALUE,
};

const PLAIN_SETTING =
  /^(\d{1,9}|true|false|on|off|none|trace|debug|info|warn|error|((api|providers|worker|kube-gateway|talos-proxy|link|discovery)(, |$))+)$/;

export const INSTALLATION: FieldsOf<typeof presentInstallation> = {
  settings: {
    name: matching(/^[A-Z][A-Z0-9_]*$/),
    source: WORD,
    value: matching(PLAIN_SETTING),
    withheld: VALUE,
  },
  key: { since: VALUE, secrets: VALUE, behind: VALUE },
  backups: { standing: WORD, newestAt: VALUE, kept: VALUE },
};

const RUNS = { name: WORD, lastRunAt: VALUE, lastFailure: FAILURE };

export const JOBS: SomeFields<ResponseOf<typeof listJobs>> = {
  problem: MESSAGE,
  queues: { ...RUNS, backlog: { waiting: VALUE, active: VALUE, delayed: VALUE } },
  jobs: { ...RUNS, state: WORD, intervalSeconds: VALUE, nextRunAt: VALUE },
};

export const FLEET: FieldsOf<typeof presentFleet> = {
  clusters: {
    total: VALUE,
    states: { value: WORD, count: VALUE },
    verdicts: { value: WORD, count: VALUE },
    talosVersions: { value: VERSION, count: VALUE },
    kubernetesVersions: { value: VERSION, count: VALUE },
  },
  waits: { value: REASON, count: VALUE, since: VALUE },
  signals: { value: WORD, count: VALUE, since: VALUE },
  syncs: { kind: WORD, succeeded: VALUE, failed: VALUE, p50Seconds: VALUE, p95Seconds: VALUE },
};

export const FLEET_CLUSTER: FieldsOf<typeof presentFleetCluster> = {
  tenant: NAME,
  name: NAME,
  managed: VALUE,
  state: WORD,
  halted: VALUE,
  verdict: VERDICT,
  runningVersions: RUNNING_VERSIONS,
  talosVersion: VERSION,
  kubernetesVersion: VERSION,
  waitsFor: REASON,
  waitsSince: VALUE,
  passedAt: VALUE,
  signals: WORD,
  placements: { provider: NAME, failureDomain: NAME, role: WORD, machines: VALUE },
};

export const PROVIDER: FieldsOf<typeof presentProvider> = {
  name: NAME,
  state: WORD,
  health: WORD,
  takesControlPlanes: VALUE,
  lastHeartbeatAt: VALUE,
};

export const AGENT: FieldsOf<typeof presentFleetAgent> = {
  provider: NAME,
  name: NAME,
  softwareVersion: VERSION,
  health: WORD,
  lastHeartbeatAt: VALUE,
  leases: VALUE,
};

export const BREAKERS: FieldsOf<typeof presentBreakers> = {
  breakers: {
    scope: NAME,
    machines: VALUE,
    failingMachines: VALUE,
    failingClusters: VALUE,
    openedAt: VALUE,
    recoveredAt: VALUE,
  },
};
