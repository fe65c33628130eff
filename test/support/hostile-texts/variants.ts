/** What each route needs beyond its valid body to succeed, and values for all of its optional fields. */
import { createHash } from 'node:crypto';
import { STANDBY_TENANT_ID } from '../../../src/domain/standbys/standby';
import { newId } from '../../../src/platform/ids';
import { auditTokenOf } from '../../../src/reconcile/cluster/config/audit-token';
import { ClusterSecrets } from '../../../src/reconcile/ports/cluster-secrets';
import { HIDDEN_PROVIDER, type Answered } from '../api';
import { REQUEST_LISTED_MACHINES } from '../request-listed-machines';
import { CONTROL_PLANE, NAME, TEMPLATE, type ApiRequest, type FilledApi } from './filled-api';

/** Changes to a route's valid request. A body field that is undefined is left out. */
export interface Variant extends Partial<ApiRequest> {
  /** The code with which the handler refuses the request, where a success needs a running machine, a worker or a backup store. */
  readonly refusal?: string;
  /** The answer never ends, so the request is not sent unchanged. */
  readonly isEndless?: boolean;
}

/** A function first creates what the requests need. Fields that exclude each other are in separate variants. */
type Variants = readonly Variant[] | ((filled: FilledApi) => Promise<readonly Variant[]>);

const ttlSeconds = 600;
const clusters = [NAME];
const labels = { rack: 'a' };
const verifier = 'v'.repeat(43);
const STAGES = { stages: ['1'], soakSeconds: 0, atOnce: 1, stopAfter: 1, overridesWindow: true };
const QUOTA = { clusters: 5, machines: 5, tokens: 50, serviceAddresses: 1, sizes: { xs: 5 } };
const VERSIONS = { talosVersion: '1.13.9', kubernetesVersion: '1.36.3' };
const SCOPE = { issuer: 'corp', tenant: 'acme' };
const SOURCE = {
  template: `${TEMPLATE}patches:\n  - file: patch.yaml\n`,
  fileName: 'cluster.yaml',
  files: { 'patch.yaml': 'machine:\n  nodeLabels:\n    rack: a' },
  depth: 0,
};
const POLICY = {
  managedMinimum: '1.8.0',
  generalMinimum: '1.8.0',
  allowPrereleases: true,
  endOfSupport: 'warn',
  supportGraceDays: 1,
  talosVersions: ['1.13.9'],
};
const WEBHOOK = { events: ['cluster.down'], enabled: true, authHeader: 'Authorization: Bearer secret' };
const OF_HIDDEN_PROVIDER = { params: { name: HIDDEN_PROVIDER } };
const DEFAULT_ALIAS = { params: { name: 'default' } };
const OF_CONTROL_PLANE = { params: { machine: CONTROL_PLANE } };
const OFFER = { body: { name: 'offered', acceptSharedNetwork: true } };
const STUCK = {
  kind: 'MachineRequest',
  cause: 'DeletionDecision',
  waitsFor: 'DeletionDecision',
  actor: 'platform',
  since: '2026-01-01T00:00:00.000Z',
  message: '',
  action: '',
  forceable: true,
};
const stick = (name: string): string =>
  `UPDATE clusters SET stuck = '${JSON.stringify([{ ...STUCK, name }])}'`;
const WAITING = {
  type: 'TalosUpToDate',
  status: 'False',
  reason: 'OutsideWindow',
  message: '',
  lastTransitionTime: STUCK.since,
};
const AWAIT_WINDOW = `UPDATE clusters SET conditions = '${JSON.stringify([WAITING])}'`;

const each = (ids: readonly string[], variants: Variants): Record<string, Variants> =>
  Object.fromEntries(ids.map((id) => [id, variants]));

const afterSql =
  (statements: string, variant: Variant = {}): Variants =>
  async ({ api }) => {
    await api.sql.query(statements);
    return [variant];
  };

const afterCall =
  (id: string, changes: Partial<ApiRequest>, variant: Variant): Variants =>
  async (filled) => {
    await filled.call(id, changes);
    return [variant];
  };

const loginQuery = ({ server }: FilledApi, purpose: string): ApiRequest['query'] => ({
  ...SCOPE,
  redirect: server.url,
  state: NAME,
  challenge: createHash('sha256').update(verifier).digest('base64url'),
  purpose,
});

async function beginLogin(filled: FilledApi, purpose: string): Promise<{ state: string }> {
  const { headers } = await filled.call('beginLogin', { query: loginQuery(filled, purpose) });
  return { state: new URL(headers['location']!).searchParams.get('state')! };
}

async function logIn(filled: FilledApi, purpose: string): Promise<{ code: string; verifier: string }> {
  const { headers } = await filled.call('finishLogin', { query: await beginLogin(filled, purpose) });
  return { code: new URL(headers['location']!).searchParams.get('code')!, verifier };
}

const codeIn = ({ body }: Answered): string => new URL(body.url).hash.split('=')[1]!;

/** By operation ID. */
export const VARIANTS: Readonly<Record<string, Variants>> = {
  // Signing in
  beginLogin: async (filled) => [{ query: loginQuery(filled, 'login') }],
  finishLogin: async (filled) => [{ query: await beginLogin(filled, 'login') }],
  redeemLogin: async (filled) => [{ body: await logIn(filled, 'login') }],
  beginDeviceLogin: [{ body: { ...SCOPE, cluster: NAME } }],
  finishDeviceLogin: async (filled) => [
    { body: { code: (await filled.call('beginDeviceLogin')).body.code } },
  ],
  openBrowserSession: async (filled) => [
    { body: { token: filled.admin } },
    { body: { token: undefined, code: codeIn(await filled.call('createSignInLink')) } },
    { body: { token: undefined, ...(await logIn(filled, 'login')) } },
  ],
  inspectInvitation: async (filled) => [{ body: { code: codeIn(await filled.call('createInvitation')) } }],
  acceptInvitation: async (filled) => {
    const code = codeIn(await filled.call('createInvitation', { body: { method: 'oidc' } }));
    return [{ body: { code, login: await logIn(filled, 'invitation') } }];
  },

  // The platform
  createTenant: afterCall('createOfferedClass', OFFER, {
    body: {
      displayName: 'Some name',
      labels,
      quota: { ...QUOTA, classes: { offered: 1 } },
      members: [
        { issuer: 'corp', group: NAME, role: 'viewer', clusters: ['pr-*'], ttlSeconds, preview: true },
      ],
      firstAdmin: { name: NAME, method: 'token', ttlSeconds },
    },
  }),
  updateTenant: [{ body: { displayName: 'Some name', labels } }],
  deleteTenant: [{ params: { tenant: 'globex' } }],
  previewProviderAction: [
    { ...OF_HIDDEN_PROVIDER, query: { action: 'drain', to: NAME } },
    { query: { action: 'alias', alias: 'default' } },
  ],
  declareProviderLost: afterCall('pointProviderAlias', DEFAULT_ALIAS, {
    ...OF_HIDDEN_PROVIDER,
    body: { confirm: HIDDEN_PROVIDER },
  }),
  drainProvider: afterCall('pointProviderAlias', DEFAULT_ALIAS, { ...OF_HIDDEN_PROVIDER, body: STAGES }),
  readFleetKernelLog: [{ refusal: 'KERNEL_LOG_NOT_FOUND' }],
  ...each(['putQuotaDefaults', 'updateQuotaDefaults'], [{ body: QUOTA }]),
  ...each(
    ['putQuota', 'updateQuota'],
    afterCall('createOfferedClass', OFFER, { body: { ...QUOTA, classes: { offered: 1 } } }),
  ),
  createOfferedClass: [{ body: { dataDiskBytes: 2 ** 30, defaultQuota: 1, acceptSharedNetwork: true } }],
  ...each(
    ['deleteOfferedClass', 'setOfferedClassQuota'],
    afterCall('createOfferedClass', OFFER, { params: { name: 'offered' } }),
  ),
  startConversion: afterSql('UPDATE clusters SET hidden_nodes = false', {
    body: { ...STAGES, tenants: ['acme'] },
  }),
  startFleetUpgrade: [
    { body: { ...STAGES, tenants: ['acme'], patchOnly: true } },
    { body: { kubernetesVersion: undefined, talosVersion: '1.13.9' } },
  ],
  ...each(
    [
      'getFleetUpgrade',
      'listFleetUpgradeClusters',
      'abortFleetUpgrade',
      'pauseFleetUpgrade',
      'resumeFleetUpgrade',
    ],
    async (filled) => [{ params: { upgrade: (await filled.call('startFleetUpgrade')).body.id } }],
  ),
  putKubernetesRelease: [{ params: { version: '1.36.3' }, body: { withdrawn: 'it has a bug' } }],
  ...each(
    ['putInstallationVersionPolicy', 'putTenantVersionPolicy', 'putTierVersionPolicy'],
    [{ body: POLICY }],
  ),
  releaseRemediationBreakers: async ({ api }) => {
    const id = newId();
    await api.sql.query(
      `INSERT INTO remediation_breakers (id, tenant_id, scope, of_platform, machines, failing_machines, failing_clusters, opened_at)
       VALUES ($1, $2, 'fleet', true, 9, 9, 3, now())`,
      [id, api.tenantIds.platform],
    );
    return [{ body: { id } }];
  },
  setStandbyPool: [{ body: { provider: 'default', ...VERSIONS } }],
  forceEndStandbyMachine: afterSql(
    `${stick(CONTROL_PLANE)};
     INSERT INTO tenants (id, name, display_name, kind) VALUES ('${STANDBY_TENANT_ID}', '_standby', 'Standbys', 'standby');
     INSERT INTO clusters (id, tenant_id, name, spec, template_text, managed, created_with_talos, endpoint_host, stuck)
       SELECT gen_random_uuid(), '${STANDBY_TENANT_ID}', 'standby', spec, template_text, true, created_with_talos, 'standby', stuck FROM clusters;
     INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready)
       SELECT gen_random_uuid(), tenant_id, id, 's', '${CONTROL_PLANE}', 'control-plane', true, 'Deleting', false FROM clusters WHERE name = 'standby'`,
    { body: { standby: 'standby', machine: CONTROL_PLANE, destroy: true } },
  ),

  // A tenant
  ...each(['createJoinToken', 'createTalosconfig', 'openSupportSession'], [{ body: { ttlSeconds } }]),
  createInvitation: [{ body: { ttlSeconds, clusters, accessTtlSeconds: ttlSeconds } }],
  createToken: async ({ operator }) => [
    { body: { clusters, ttlSeconds, preview: true } },
    { token: operator, body: { name: 'rescue', role: 'admin', recovery: 'they lost their tokens' } },
  ],
  ...each(['revokeAccess', 'revokeAllAccess'], async (filled) => {
    const leaver = await filled.call('createToken', { body: { name: 'leaver', role: 'admin' } });
    await filled.call('createToken', { token: leaver.body.token, body: { name: 'kept' } });
    return [{ body: { person: 'leaver', keep: ['kept'], previewed: ['acme/token/kept'] } }];
  }),
  reissueToken: [{ body: { clusters, ttlSeconds, preview: true } }],
  rotateToken: [{ body: { keepFormerSeconds: 60 } }],
  ...each(
    ['updateToken', 'updateRoleBinding'],
    [{ body: { role: 'operator', clusters, ttlSeconds, preview: true } }],
  ),
  createRoleBinding: [{ body: { clusters, ttlSeconds, preview: true } }],
  createProvider: async ({ operator }) => [
    {},
    { token: operator, params: { tenant: 'platform' }, body: { name: 'rack', alias: 'second' } },
  ],
  revokeJoinToken: async (filled) => [
    { params: { joinToken: (await filled.call('createJoinToken')).body.id } },
  ],
  createMachineClass: [
    { body: { dataDiskBytes: 2 ** 30 } },
    {
      body: {
        provider: undefined,
        cpus: undefined,
        memoryBytes: undefined,
        diskBytes: undefined,
        selector: labels,
      },
    },
  ],
  deleteMachineClass: afterCall(
    'createMachineClass',
    { body: { name: 'unused' } },
    { params: { name: 'unused' } },
  ),
  deleteTenantProvider: afterCall(
    'createProvider',
    { body: { name: 'unused' } },
    { params: { name: 'unused' } },
  ),
  createMachineJoinToken: [
    { body: { ttlSeconds, labels, grpcTunnel: true, images: true, talosVersion: '1.13.9' } },
  ],
  labelMachine: async ({ machineId }) => [{ params: { machine: machineId }, body: { labels } }],
  ...each(['removeMachine', 'readKernelLog'], async ({ machineId }) => [{ params: { machine: machineId } }]),
  giveSupportConsent: async () => [{ body: { until: new Date(Date.now() + 3_600_000).toISOString() } }],
  createWebhook: [{ body: { ...WEBHOOK, format: 'standard' } }],
  updateWebhook: async ({ server }) => [{ body: { ...WEBHOOK, url: server.url } }],
  watchChanges: [{ isEndless: true }],

  // A cluster
  ...each(
    [
      'deleteTemplate',
      'previewTemplate',
      'renderTemplate',
      'syncTemplate',
      'templateStatus',
      'validateTemplate',
    ],
    [{ body: SOURCE }],
  ),
  convertTemplate: [
    { body: { ...SOURCE, classes: { [NAME]: NAME }, defaultClass: NAME, keepMachines: false } },
  ],
  createCluster: [
    {
      body: {
        size: 'xs',
        workers: 1,
        machineClass: NAME,
        ...VERSIONS,
        recommended: true,
        labels: { team: 'shop' },
        ttlSeconds: 3600,
      },
    },
  ],
  startClusterCheck: async ({ server }) => [
    { body: { image: `${new URL(server.url).host}/busybox:1`, timeoutSeconds: 60 } },
  ],
  createKubeconfig: [{ body: { ttlSeconds, breakGlass: true } }],
  ...each(['createSupportKubeconfig', 'createSupportTalosconfig'], async (filled) => {
    const { id, token } = (await filled.call('openSupportSession')).body;
    await filled.call('elevateSupportSession', { params: { session: id } });
    return [{ token }];
  }),
  receiveKubernetesAudit: async ({ api, params }) => [
    { token: auditTokenOf(await api.app.get(ClusterSecrets).load(params['clusterId']!)) },
  ],
  ...each(['keepMachine', 'lockMachine'], afterSql(REQUEST_LISTED_MACHINES, {})),
  forceEndMachine: afterSql(stick(NAME), { body: { destroy: true } }),
  ...each(['rebootMachine', 'restartKubelet'], [OF_CONTROL_PLANE]),
  powerCycleMachine: [
    OF_CONTROL_PLANE,
    { ...OF_CONTROL_PLANE, body: { override: NAME }, refusal: 'ACTION_REFUSED' },
  ],
  ...each(['abortUpgrade', 'overrideMaintenanceWindow', 'startMaintenance'], afterSql(AWAIT_WINDOW)),
  ...each(['planUpgrade', 'startUpgrade'], [{ body: { ...VERSIONS, allowUnprotected: true } }]),
  addWorkerPool: [{}, { body: { size: undefined, autoscale: { min: 1, max: 2 } } }],
  removeWorkerPool: [{ query: { accept: 'destroy' }, body: { name: NAME } }],
  scaleCluster: [
    { body: { serviceAddresses: 0, machines: { [NAME]: 2 } } },
    { body: { size: undefined, autoscale: { [NAME]: { min: 1, max: 2 } } } },
    { body: { size: undefined, machines: { [NAME]: 0 }, remove: [NAME] } },
  ],
  advanceClusterCheck: [{ refusal: 'CHECK_NOT_FOUND' }],
  postponeMaintenance: [{ refusal: 'NOTHING_PLANNED' }],
  retryUpgrade: [{ refusal: 'NOTHING_TO_RETRY' }],
  ...each(['createBackupDownload', 'exportBackup'], [{ refusal: 'BACKUP_UNREADABLE' }]),
  followBackupDownload: [{ refusal: 'BACKUP_DOWNLOAD_OVER' }],
  extendCluster: afterSql(
    `UPDATE clusters SET expires_at = now(), expiry = jsonb_build_object('checkedAt', now(), 'noticeMs', 60000)`,
  ),
  acknowledgeOperation: afterSql('UPDATE operations SET awaits_acknowledgement = true'),
  ...each(
    ['getIssuerConfiguration', 'getIssuerKeys'],
    afterSql(`UPDATE clusters SET spec = jsonb_set(spec, '{features,workloadIdentity}', 'true')`),
  ),
  backUpCluster: [{ body: { reason: 'before a change' } }],
  moveControlPlane: [{ body: { overrideWindow: true } }],
  restoreCluster: async ({ params }) => [{ body: { backup: params['backup'], allowUnprotected: true } }],
  cancelRestore: [{ refusal: 'NOTHING_TO_CANCEL' }],
  rotateCa: [{ body: { graceSeconds: 60, replaceDiscoveryIdentity: true, replaceSigningKey: false } }],
  terminateCluster: afterCall('suspendTenant', {}, { body: { force: true, allowUnprotected: true } }),
};
