import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { accessManifest } from '../../../src/domain/access/access-manifest';
import { kubernetesGroups, loginGroups } from '../../../src/domain/access/kubernetes-identity';
import type { AccessRole } from '../../../src/domain/access/roles';
import { DEPRECATED_APIS, findRemovedApis } from '../../../src/domain/kubernetes/removed-apis';
import type { StoredAccessCa } from '../../../src/infrastructure/pki/stored-access-ca';
import { BundleKubeconfigIssuer } from '../../../src/infrastructure/kubernetes/bundle-kubeconfig-issuer';
import { isKubernetesReady } from '../../../src/infrastructure/kubernetes/kubernetes-readiness';
import { ClientIdentities } from '../../../src/infrastructure/talos/connection/client-identities';
import type { ClusterSecrets } from '../../../src/reconcile/ports/cluster-secrets';
import { newSecrets, temporaryDirectory, until } from '../../support/simulated-cloud';
import type { TestCluster } from './test-cluster';

/** Runs kubectl with a new certificate of the kind that the gateway presents to the API server. */
async function kubectl(
  { server }: TestCluster,
  groups: readonly string[],
  args: string,
  issuedAt = new Date(),
): Promise<string> {
  const secrets = { has: async () => true, load: async () => server.secrets } as unknown as ClusterSecrets;
  const issuer = new BundleKubeconfigIssuer({
    secrets,
    accessCa: {} as StoredAccessCa,
    now: () => issuedAt,
    gatewayAddress: server.endpoint,
  });
  const { kubeconfig } = await issuer.issue({
    clusterId: 'c',
    clusterName: 'shop',
    endpointHost: 'kubernetes',
    userName: USER,
    groups,
    ttlSeconds: 3600,
  });
  const { dir, remove } = temporaryDirectory();
  const env = { PATH: process.env['PATH'], HOME: dir, KUBECONFIG: path.join(dir, 'config') };
  writeFileSync(env.KUBECONFIG, kubeconfig, { mode: 0o600 });
  return (await promisify(execFile)('kubectl', args.split(' '), { env }).finally(remove)).stdout;
}

const USER = 'user:corp:"system:kube-scheduler"@example.com';
const groupsOf = (role: AccessRole, ...groups: string[]): readonly string[] =>
  kubernetesGroups(
    { role, groups: loginGroups({ issuer: 'corp', groups }) },
    { breakGlass: false, hasBindings: true },
  ).groups;

function describeRoles(cluster: TestCluster): void {
  const applyBindings = async (): Promise<void> =>
    cluster.apply(accessManifest(await cluster.objects.listCustomGroups(cluster.via)).content);
  const can = (groups: readonly string[], question: string): Promise<boolean> =>
    kubectl(cluster, groups, `auth can-i ${question}`).then(
      () => true,
      (error: unknown) =>
        (error as { stdout: string }).stdout.startsWith('no')
          ? false
          : Promise.reject(new Error(JSON.stringify(error))),
    );

  beforeAll(async () => {
    await cluster.apply(`
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: orders.shop.example.com},
 spec: {group: shop.example.com, scope: Namespaced, names: {kind: Order, plural: orders},
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: shop, namespace: default},
 roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin},
 subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: "quorate:group:corp:shop"}]}`);
    await applyBindings();
    await until('the bindings apply', () => can(groupsOf('viewer'), 'list orders.shop.example.com'));
  });

  test.each<[AccessRole, string[], string, boolean]>([
    ['admin', [], '* * -A', true],
    ['operator', [], '* * -A', true],
    ['viewer', [], 'list nodes -A', true],
    ['viewer', [], 'get pods --subresource=log', true],
    ['viewer', [], 'list secrets', false],
    ['viewer', [], 'get pods --subresource=exec', false],
    ['viewer', [], 'get nodes --subresource=proxy -A', false],
    ['viewer', [], 'create deployments.apps', false],
    ['viewer', ['shop'], 'create deployments.apps -n default', true],
    ['viewer', ['shop'], 'create deployments.apps -n kube-system', false],
    ['viewer', ['system:masters', '"system:masters"'], 'list secrets', false],
  ])('a %s with the groups %j may %s: %s', async (role, groups, question, expected) => {
    expect(await can(groupsOf(role, ...groups), question)).toBe(expected);
  });

  test('a viewer may list every kind but Secrets', async () => {
    const kinds = (await kubectl(cluster, groupsOf('viewer'), 'api-resources --verbs=list -o name'))
      .trim()
      .split('\n');
    const others = kinds.filter((kind) => kind !== 'secrets');
    expect([kinds.length - others.length, others.length > 40]).toEqual([1, true]);
    expect(await kubectl(cluster, groupsOf('viewer'), `get ${others.join()} -A -o name`)).toContain(
      'namespace/default',
    );
  });

  test('a deleted binding locks an admin out, until the manifest is applied again', async () => {
    await kubectl(
      cluster,
      groupsOf('admin'),
      'delete clusterrolebinding quorate:cluster-admins --wait=false',
    );
    await until('the admin is locked out', async () => !(await can(groupsOf('admin'), 'list secrets')));
    await applyBindings();
    await until('the admin is back', () => can(groupsOf('admin'), 'list secrets'));
  });
}

export function describeAccess(cluster: TestCluster): void {
  test('the API server is ready only for credentials that it accepts', async () => {
    const target = await cluster.target();
    const foreign = await new ClientIdentities(() => new Date()).kubernetesAdmin(await newSecrets());
    const identity = { ...foreign, ca: target.identity.ca };
    expect(await isKubernetesReady(target, Date.now() + 30_000)).toBe(true);
    expect(await isKubernetesReady({ ...target, identity }, Date.now() + 30_000)).toBe(false);
  });

  test('kubectl works with an issued kubeconfig until it expires', async () => {
    const groups = groupsOf('viewer', 'a+b, "c"');
    const whoami = (issuedAt: Date) => kubectl(cluster, groups, 'auth whoami -o json', issuedAt);
    expect(JSON.parse(await whoami(new Date())).status.userInfo).toMatchObject({
      username: USER,
      groups: ['quorate:group:corp:a+b, "c"', 'quorate:viewers', 'system:authenticated'],
    });
    await expect(whoami(new Date(Date.now() - 7_200_000))).rejects.toThrow('Unauthorized');
  });

  describe('with the role bindings', () => describeRoles(cluster));

  test('a request to a deprecated API counts against the release that removes it', async () => {
    const removedIn = async (version: string): Promise<readonly string[]> =>
      findRemovedApis(await cluster.nodes.readMetrics(cluster.via, DEPRECATED_APIS), version);
    expect(await removedIn('1.37.0')).toEqual([]);
    await cluster.get('/apis/networking.k8s.io/v1beta1/servicecidrs');
    expect(await removedIn('1.36.0')).toEqual([]);
    expect(await removedIn('1.37.0')).toEqual(['servicecidrs.networking.k8s.io/v1beta1']);
  });
}
