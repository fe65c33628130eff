/** A valid body for each route, for the tests that call all routes. */
import { managedTemplate } from './api';

export type Body = Readonly<Record<string, unknown>>;

/** What the bodies refer to. */
export interface BodyTargets {
  readonly cluster: string;
  readonly provider: string;
  readonly machineClass: string;
  /** A loopback server of the test, with a final slash. */
  readonly url: string;
}

const name = 'made-by-the-walk';
const reason = name;
const code = name;
const SHAPE = { cpus: 2, memoryBytes: 2 ** 32, diskBytes: 2 ** 35 };

const FIXED_BODIES: Readonly<Record<string, Body>> = {
  abortUpgrade: { reason },
  acceptInvitation: { code },
  createCluster: { name },
  createInvitation: { name, role: 'viewer', method: 'token' },
  createJobLogin: { token: name, tenant: 'acme', key: name.repeat(3) },
  createProvider: { name },
  setProviderIsolation: { isolation: 'strict' },
  createRoleBinding: { issuer: 'corp', group: name, role: 'viewer' },
  createTenant: { name },
  createToken: { name, role: 'viewer' },
  defragmentEtcd: { reason },
  finishDeviceLogin: { code },
  forceEndMachine: { reason },
  forceEndStandbyMachine: { standby: name, machine: name, reason },
  freezePlatform: { reason },
  inspectInvitation: { code },
  keepMachine: { reason },
  labelMachine: { labels: {} },
  lockMachine: { reason },
  openBrowserSession: { token: name },
  overrideMaintenanceWindow: { reason },
  extendCluster: { ttlSeconds: 3600 },
  pauseCluster: { reason },
  pauseUpgrade: { reason },
  planUpgrade: { kubernetesVersion: '1.36.3' },
  powerCycleMachine: { reason },
  putSize: { machines: 3, ...SHAPE, etcdQuotaBytes: 2 ** 31, description: name },
  rebootMachine: { reason },
  receiveKubernetesAudit: { items: [{ auditID: name }] },
  redeemLogin: { code, verifier: name.repeat(3) },
  reissueToken: { role: 'viewer' },
  releaseRemediationBreakers: { reason },
  remediateMachine: { reason },
  removeWorkerPool: { name },
  restartKubelet: { reason },
  cancelRestore: { reason },
  restoreCluster: { backup: name, reason },
  revokeAccess: { person: name },
  revokeAllAccess: { person: name },
  rotateCa: { reason },
  scaleCluster: { size: 'm' },
  setExportPolicy: { exportPolicy: 'allow' },
  setOfferedClassQuota: { defaultQuota: 1 },
  setStandbyPool: { size: 'xs', count: 1 },
  startConversion: { reason },
  startFleetUpgrade: { kubernetesVersion: '1.36.3', reason },
  startUpgrade: { kubernetesVersion: '1.36.3' },
  suspendTenant: { reason },
  terminateCluster: { reason },
  withdrawRelease: { reason, use: '1.13.8' },
};

/** By operation ID. A route that is not listed accepts an empty body. */
export function validBodies({
  cluster,
  provider,
  machineClass,
  url,
}: BodyTargets): Readonly<Record<string, Body>> {
  const template = managedTemplate(cluster);
  return {
    ...FIXED_BODIES,
    addWorkerPool: { name, machineClass, size: 0 },
    closeFailureDomain: { failureDomain: name, providers: [provider], reason },
    convertTemplate: { template },
    createMachineClass: { name, provider, ...SHAPE },
    createOfferedClass: { name, provider, ...SHAPE },
    createWebhook: { name, url },
    declareProviderLost: { to: provider, reason, confirm: name, machinesAreOff: true },
    deleteTemplate: { template },
    drainProvider: { to: provider, reason },
    elevateSupportSession: { reason, clusters: [cluster] },
    moveControlPlane: { to: provider, reason },
    openSupportSession: { reason, clusters: [cluster] },
    pointProviderAlias: { provider },
    previewTemplate: { template },
    putBackupBucket: {
      endpoint: url,
      region: 'us-east-1',
      bucket: name,
      accessKeyId: name,
      secretAccessKey: name,
    },
    reopenFailureDomain: { failureDomain: name, providers: [provider] },
    renderTemplate: { template },
    syncTemplate: { template },
    templateStatus: { template },
    validateTemplate: { template },
  };
}
