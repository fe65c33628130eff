/** The facts that test builders leave undefined, unless a test gives them. */
import { CLUSTER_COLUMNS, MACHINE_COLUMNS } from '../../src/domain/planner/model/stored/columns';

const unset = <C extends object>(columns: C) =>
  Object.fromEntries(Object.keys(columns).map((key) => [key, undefined])) as Record<keyof C, undefined>;

const UNSET_CLUSTER = {
  ...unset(CLUSTER_COLUMNS),
  caRotation: undefined,
  freeze: undefined,
  workingRelease: undefined,
  isTalosWithdrawn: undefined,
  maintenance: undefined,
  move: undefined,
  backup: undefined,
};

export const UNSET_CLUSTER_VIEW = {
  ...UNSET_CLUSTER,
  standby: undefined,
  agentsOutdatedSince: undefined,
  needsGatewayPort: undefined,
  unrecorded: undefined,
  availableSince: undefined,
  alarm: undefined,
  hasLostWorkers: undefined,
};

export const UNSET_CLUSTER_ROW = {
  ...UNSET_CLUSTER,
  talosName: undefined,
  configRevision: 0,
  platformConfigId: undefined,
  observedPlatformConfigId: undefined,
  explain: undefined,
  verdict: undefined,
  changeReport: undefined,
  runningVersions: undefined,
  gatewayPort: undefined,
  gatewayPortTriedAt: undefined,
  gatewayPortOnDemand: undefined,
  issuer: undefined,
  secretsPending: undefined,
  providerCaRevision: undefined,
  abandoned: undefined,
  goodPatches: undefined,
  goodFeatures: undefined,
  goodConfigRevision: 0,
  revertedSets: undefined,
};

const UNSET_MACHINE = {
  ...unset(MACHINE_COLUMNS),
  destroyed: undefined,
  unlisted: undefined,
  power: undefined,
  requestId: undefined,
  failureDomain: undefined,
  hasDataDisk: undefined,
  memoryBytes: undefined,
  facts: undefined,
  factsAt: undefined,
  linked: undefined,
  installFailure: undefined,
  rejoin: undefined,
  remediationPaused: undefined,
};

export const UNSET_MACHINE_VIEW = {
  ...UNSET_MACHINE,
  awaitsGatewayPort: undefined,
  wantedSchematic: undefined,
  awaitsImage: undefined,
  goodConfigHash: undefined,
  needsNoWindow: undefined,
  keepsRetiring: undefined,
  awaitsConversion: undefined,
  renamesNodeMask: undefined,
  newPatches: undefined,
  hasWorkingRelease: undefined,
  kept: undefined,
  replacementAsked: undefined,
  drainSkipAsked: undefined,
  repairAsked: undefined,
};

export const UNSET_MACHINE_ROW = {
  ...UNSET_MACHINE,
  kubernetes: undefined,
  eventAt: undefined,
  awaitedTalos: undefined,
};
